package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Deadlock;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TransactionalLog.Work;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An application's writes are committed if and only if the decision to commit is. */
abstract class LocalWorkContract {
    private static final Duration LONG = Duration.ofMinutes(10);
    /** The log retries work that loses conflicts for at least this time. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    private static final int THREADS = 4;
    private static final int PER_THREAD = 10;

    final String gid = "work-" + UUID.randomUUID();
    TransactionalLog log;
    private Jdbi jdbi;

    /** A database that accepts at least ten connections. */
    abstract DataSource database();

    /** Ends that connection's session from outside. */
    abstract void kill(Connection connection) throws SQLException;

    /** Statements that this database commits by itself. */
    abstract List<String> committing();

    /** Statements that it does not commit, although they look like it. */
    abstract List<String> harmless();

    /** Creates the procedures {@code commits} and {@code counts}, without arguments, unless they exist. */
    abstract void createProcedures(Jdbi database);

    /** A part of the message for work whose procedure commits. */
    String refusalOfProcedure() {
        return "by a procedure";
    }

    @BeforeEach
    void open() {
        log = SqlTxnLog.using(database());
        jdbi = Jdbi.create(database());
        jdbi.useHandle(handle -> handle.execute(
                "CREATE TABLE IF NOT EXISTS orders (gid VARCHAR(64) NOT NULL PRIMARY KEY, amount INT NOT NULL)"));
    }

    final TxnProposal commit(String id) {
        return new TxnProposal(id, Decision.COMMIT, log.now().plus(LONG), "somebody/1", List.of());
    }

    final Work ordering(String id) {
        return connection -> {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?, 5)")) {
                insert.setString(1, id);
                assertThat(insert.executeUpdate()).isEqualTo(1);
            }
        };
    }

    /** Decides like the log. Decides again if a pause, for example of the thread with the locks, took all the time. */
    private TxnRecord decideWithRetries(TxnProposal commit, Work work) {
        while (true) {
            long began = System.nanoTime();
            try {
                return log.decide(commit, work);
            } catch (WorkFailedException e) {
                if (System.nanoTime() - began < RETRY_TIME.toNanos()) {
                    throw e;
                }
            }
        }
    }

    final int orders(String id) {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT COUNT(*) FROM orders WHERE gid = ?")
                .bind(0, id)
                .mapTo(Integer.class)
                .one());
    }

    @Test
    void bothAreThere() {
        TxnRecord standing = log.decide(commit(gid), ordering(gid));
        assertThat(standing.state()).isEqualTo(TxnState.COMMITTING);
        assertThat(log.find(gid)).hasValue(standing);
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void untilTheCommit_neitherIsThere_andTheDecisionIsOpen() {
        log.decide(commit(gid), connection -> {
            ordering(gid).run(connection);
            assertThat(orders(gid)).isZero();
            assertThat(log.find(gid)).isEmpty();
        });
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void whatHasBeenDecided_isAnswered_withoutTheWork() {
        TxnRecord abort = log.decide(commit(gid).aborting("an inquiry came first"));
        assertThat(log.decide(commit(gid), ordering(gid))).isEqualTo(abort);
        assertThat(orders(gid)).isZero();
    }

    @Test
    void anAbortThatComesDuringTheWork_winsAndRollsItBack() {
        TxnRecord standing = log.decide(commit(gid), connection -> {
            ordering(gid).run(connection);
            log.decide(commit(gid).aborting("an inquiry came in between"));
        });
        assertThat(standing.decision().reason()).isEqualTo("an inquiry came in between");
        assertThat(orders(gid)).isZero();
    }

    @Test
    void anInquiryThatMeetsADecisionBeingCommitted_isToldToAskAgain() throws Exception {
        log.decide(commit(gid + "-before"));
        TxnProposal inquiry = commit(gid).aborting("an inquiry");
        try (Connection host = database().getConnection();
                PreparedStatement insert =
                        host.prepareStatement("INSERT INTO coordkit_txn_log (gid, format, state, epoch,"
                                + " coordinator, reason, decided_ms, deadline_ms, attention, note, branches) SELECT ?, format,"
                                + " state, epoch, coordinator, reason, decided_ms, deadline_ms, attention, note, branches FROM"
                                + " coordkit_txn_log WHERE gid = ?")) {
            host.setAutoCommit(false);
            insert.setString(1, gid);
            insert.setString(2, gid + "-before");
            assertThat(insert.executeUpdate()).isEqualTo(1);
            assertThat(log.resolve(inquiry)).as("while it is open").isEmpty();
            host.commit();
        }
        assertThat(log.resolve(inquiry).map(TxnRecord::state)).hasValue(TxnState.COMMITTING);
    }

    @Test
    void afterTheDeadline_theWorkIsRolledBack_andAnAbortStands() {
        TxnProposal late = new TxnProposal(gid, Decision.COMMIT, log.now().minusMillis(1), "somebody/1", List.of());
        assertThat(log.decide(late, ordering(gid)).decision().isCommit()).isFalse();
        assertThat(log.find(gid).orElseThrow().decision().isCommit()).isFalse();
        assertThat(orders(gid)).isZero();
    }

    @Test
    void workThatLastsUntilTheDeadline_isRolledBack() {
        TxnProposal commit = new TxnProposal(gid, Decision.COMMIT, log.now().plusMillis(300), "somebody/1", List.of());
        TxnRecord standing = log.decide(commit, connection -> {
            ordering(gid).run(connection);
            execute(connection, "SELECT CURRENT_TIMESTAMP");
            Patiently.await("the deadline", LONG, () -> log.now().isAfter(commit.deadline()));
        });
        assertThat(standing.decision().isCommit()).isFalse();
        assertThat(orders(gid)).isZero();
    }

    @Test
    void workThatADeadlockHasRolledBack_isDoneAgain_thoughItHasGoneOn() throws SQLException {
        AtomicInteger runs = new AtomicInteger();
        try (Deadlock deadlock = new Deadlock(database().getConnection())) {
            TxnRecord standing = log.decide(commit(gid), connection -> {
                ordering(gid).run(connection);
                if (runs.getAndIncrement() == 0) {
                    SQLException _ = deadlock.strike(connection);
                }
                ordering(gid + "-after").run(connection);
            });
            assertThat(standing.state()).isEqualTo(TxnState.COMMITTING);
        }
        assertThat(runs).hasValue(2);
        assertThat(orders(gid)).isEqualTo(1);
        assertThat(orders(gid + "-after")).isEqualTo(1);
    }

    @Test
    void workThatLosesManyDeadlocksInARow_isDoneAgain_untilItWins() {
        AtomicInteger runs = new AtomicInteger();
        decideWithRetries(commit(gid), connection -> {
            ordering(gid).run(connection);
            if (runs.incrementAndGet() <= 12) {
                throw new SQLTransactionRollbackException("the loser of a deadlock", "40001");
            }
        });
        assertThat(runs).hasValue(13);
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void workThatFails_leavesNothing_andTellsWhy() {
        IllegalStateException failure = new IllegalStateException("no credit");
        assertThatThrownBy(() -> log.decide(commit(gid), connection -> {
                    ordering(gid).run(connection);
                    throw failure;
                }))
                .isInstanceOf(WorkFailedException.class)
                .hasCause(failure);
        assertThat(orders(gid)).isZero();
        assertThat(log.find(gid)).isEmpty();
    }

    @Test
    void whatWorkLeavesOpen_isClosed() throws SQLException {
        List<Statement> left = new ArrayList<>();
        try (Connection session = database().getConnection()) {
            Connection watched = (Connection) Proxy.newProxyInstance(
                    Connection.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (proxy, method, arguments) -> {
                        Object answer = method.invoke(session, arguments);
                        if (answer instanceof Statement statement) {
                            left.add(statement);
                        }
                        return answer;
                    });
            RestrictedConnection borrowed =
                    new RestrictedConnection(watched, new CommitBlocker(watched, gid, inDoubt -> {}));
            borrowed.connection().createStatement().executeQuery("SELECT 1");
            borrowed.connection().prepareStatement("SELECT 2").close();
            borrowed.takeBack();
            for (Statement statement : left) {
                assertThat(statement.isClosed()).isTrue();
            }
            assertThat(left).hasSize(2);
        }
    }

    @Test
    void workCannotEndTheTransaction() {
        List<String> refused = new ArrayList<>();
        log.decide(commit(gid), connection -> {
            connection.close();
            for (Work ending :
                    List.<Work>of(Connection::commit, Connection::rollback, one -> one.setAutoCommit(true))) {
                try {
                    ending.run(connection);
                } catch (SQLException e) {
                    refused.add(e.getMessage());
                }
            }
            ordering(gid).run(connection);
        });
        assertThat(refused).hasSize(3).allMatch(message -> message.contains("Coordkit commits"));
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void callsThatChangeNothing_areAllowed_andCommitNothing() {
        log.decide(commit(gid), connection -> {
            ordering(gid).run(connection);
            connection.setAutoCommit(false);
            connection.setReadOnly(false);
            connection.setTransactionIsolation(connection.getTransactionIsolation());
            assertThat(connection.isWrapperFor(Connection.class)).isTrue();
            assertThat(connection.unwrap(Connection.class)).isSameAs(connection);
            try (PreparedStatement statement = connection.prepareStatement("SELECT 1")) {
                assertThat(statement.unwrap(Statement.class)).isSameAs(statement);
            }
            assertThat(orders(gid)).isZero();
        });
        assertThat(orders(gid)).isEqualTo(1);
    }

    @Test
    void theConnectionOfTheDriver_cannotBeUnwrapped() throws SQLException {
        try (Connection session = database().getConnection()) {
            Connection lent =
                    new RestrictedConnection(session, new CommitBlocker(session, gid, inDoubt -> {})).connection();
            assertThat(lent.isWrapperFor(session.getClass())).isFalse();
            assertThatThrownBy(() -> lent.unwrap(session.getClass())).hasMessageContaining("is not allowed here");
        }
    }

    @Test
    void whatTheDatabaseCommitsByItself_isRefused_beforeItRuns() throws SQLException {
        for (String statement : committing()) {
            assertThat(commits(statement))
                    .as("the database commits at %s", statement)
                    .isTrue();
            assertThatThrownBy(() -> log.decide(commit(gid), connection -> {
                        ordering(gid).run(connection);
                        execute(connection, statement);
                    }))
                    .as(statement)
                    .isInstanceOf(WorkFailedException.class)
                    .rootCause()
                    .hasMessageContaining("outside of the transaction");
            assertThat(orders(gid)).isZero();
        }
    }

    @Test
    void whatTheDatabaseDoesNotCommit_isAllowed() throws SQLException {
        for (String statement : harmless()) {
            assertThat(commits(statement))
                    .as("the database commits at %s", statement)
                    .isFalse();
            String id = "work-" + UUID.randomUUID();
            log.decide(commit(id), connection -> {
                ordering(id).run(connection);
                execute(connection, statement);
            });
            assertThat(orders(id)).as(statement).isEqualTo(1);
        }
    }

    /** Whether the database commits that statement without Coordkit. */
    private boolean commits(String statement) throws SQLException {
        String id = "raw-" + UUID.randomUUID();
        try (Connection connection = database().getConnection()) {
            connection.setAutoCommit(false);
            ordering(id).run(connection);
            execute(connection, statement);
            boolean committed = orders(id) == 1;
            connection.rollback();
            connection.setAutoCommit(true);
            return committed;
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void aProcedureThatCommits_failsTheWork_andAnyOtherDoesNot() {
        createProcedures(jdbi);
        assertThatThrownBy(() -> log.decide(commit(gid), connection -> {
                    ordering(gid).run(connection);
                    try (CallableStatement call = connection.prepareCall("{call commits()}")) {
                        call.execute();
                    } catch (SQLException e) {
                        return; // work that continues
                    }
                }))
                .isInstanceOf(WorkFailedException.class)
                .hasStackTraceContaining(refusalOfProcedure());
        String another = gid + "-2";
        log.decide(commit(another), connection -> {
            ordering(another).run(connection);
            execute(connection, "CALL counts()");
        });
        assertThat(orders(another)).isEqualTo(1);
    }

    @Test
    void aConnectionThatDiesBeforeTheCommit_leavesNothing() {
        assertThatThrownBy(() -> log.decide(commit(gid), connection -> {
                    ordering(gid).run(connection);
                    kill(connection);
                }))
                .isInstanceOfAny(TxnException.class, WorkFailedException.class);
        TxnRecord settled = log.decide(commit(gid).aborting("settled"));
        assertThat(settled.decision().isCommit()).isFalse();
        assertThat(orders(gid)).isZero();
    }

    @Test
    void workThatDeadlocks_isDoneAgain_andOnce() throws Exception {
        jdbi.useHandle(handle -> {
            for (String row : List.of("hot-1", "hot-2")) {
                handle.execute("DELETE FROM orders WHERE gid = ?", row);
                handle.execute("INSERT INTO orders VALUES (?, 0)", row);
            }
        });
        AtomicInteger runs = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                List<String> rows = thread % 2 == 0 ? List.of("hot-1", "hot-2") : List.of("hot-2", "hot-1");
                String prefix = gid + "-" + thread + "-";
                all.add(threads.submit(() -> {
                    for (int i = 0; i < PER_THREAD; i++) {
                        assertThat(decideWithRetries(commit(prefix + i), connection -> {
                                            runs.incrementAndGet();
                                            for (String row : rows) {
                                                increment(connection, row);
                                            }
                                        })
                                        .decision()
                                        .isCommit())
                                .isTrue();
                    }
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        System.out.printf("%d decisions with work that deadlocks took %d runs%n", THREADS * PER_THREAD, runs.get());
        int sum = jdbi.withHandle(
                handle -> handle.createQuery("SELECT SUM(amount) FROM orders WHERE gid IN ('hot-1', 'hot-2')")
                        .mapTo(Integer.class)
                        .one());
        assertThat(sum).isEqualTo(2 * THREADS * PER_THREAD);
    }

    private static void increment(Connection connection, String row) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE orders SET amount = amount + 1 WHERE gid = ?")) {
            update.setString(1, row);
            update.executeUpdate();
        }
    }
}
