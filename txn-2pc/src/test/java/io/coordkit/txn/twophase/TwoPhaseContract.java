package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.Deadlock;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two-phase commit on two databases of one kind: the rules X1 to X19, X44, X45, X49, X51, X52, X54, X55, X57 and
 * X58 of docs/contributors/contract.md.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
@Timeout(120)
abstract class TwoPhaseContract {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration PATIENCE = SECOND.multipliedBy(20);

    /**
     * Coordinators keep this lease although the machine pauses. Otherwise their own scans would abort transactions that
     * are being decided. They look for the transactions of others after each third of it.
     */
    private static final Duration LEASE = SECOND.multipliedBy(15);

    private static final int LOOKS = 6;

    private final String gid = "gid-" + UUID.randomUUID();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final JdbcConnectionPool logDatabase = JdbcConnectionPool.create(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
    private final TxnLog log = SqlTxnLog.using(logDatabase);
    /** How often coordinators have asked for a connection to the orders. Each scan for branches in doubt does so. */
    private final AtomicInteger looks = new AtomicInteger();

    private XaDatabase orders = XaDatabase.of("orders", new JdbcDataSource());
    private XaDatabase stock = orders;

    /** A new, empty database. */
    abstract XADataSource database();

    /** Whether the database refuses writes of a read-only transaction. */
    abstract boolean refusesWrites();

    /** A statement that takes seconds; longer than all timeouts if the server can end it. */
    abstract String sleep(XADataSource database) throws SQLException;

    /** The end of a query that locks rows in a read-only transaction; empty if the database refuses that. */
    String readersLock() {
        return refusesWrites() ? " LOCK IN SHARE MODE" : " FOR UPDATE";
    }

    /** The database as coordinators see it. */
    XADataSource asSeen(XADataSource database) {
        return database;
    }

    private XaDatabase asSeen(XaDatabase database) {
        XADataSource seen = asSeen(database.source());
        XADataSource source = database.name().equals("orders") ? WatchedSource.of(seen, looks::incrementAndGet) : seen;
        return XaDatabase.of(database.name(), source)
                .withMaxConnections(database.maxConnections())
                .withPatience(database.patience());
    }

    /** Waits until the coordinators have scanned the orders often enough to react. */
    private void awaitLooks() {
        int before = looks.get();
        await("the orders are looked through", () -> looks.get() >= before + LOOKS);
    }

    @BeforeEach
    void prepare() throws SQLException {
        orders = XaDatabase.of("orders", database());
        stock = XaDatabase.of("stock", database());
        for (XaDatabase each : List.of(orders, stock)) {
            withConnection(each, connection -> execute(connection, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)"));
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        logDatabase.dispose();
    }

    /** A question to a connection. */
    @FunctionalInterface
    interface Question {
        void ask(Connection connection) throws SQLException;
    }

    private static void withConnection(XaDatabase database, Question question) throws SQLException {
        XAConnection physical = database.source().getXAConnection();
        try {
            question.ask(physical.getConnection());
        } finally {
            physical.close();
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static List<String> items(XaDatabase database) {
        List<String> items = new ArrayList<>();
        try {
            withConnection(database, connection -> {
                try (Statement statement = connection.createStatement();
                        var rows = statement.executeQuery("SELECT id FROM item ORDER BY id")) {
                    while (rows.next()) {
                        items.add(rows.getString(1));
                    }
                }
            });
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return items;
    }

    private TwoPhaseCoordinator.Builder builder(String name) {
        return TwoPhaseCoordinator.builder()
                .log(log)
                .name(name)
                .lease(LEASE)
                .scanEvery(Duration.ofMillis(100))
                .database(asSeen(orders))
                .database(asSeen(stock));
    }

    private TwoPhaseCoordinator open(TwoPhaseCoordinator.Builder builder) {
        TwoPhaseCoordinator coordinator = builder.open();
        opened.add(0, coordinator);
        return coordinator;
    }

    private TwoPhase coordinator() {
        return open(builder("first"));
    }

    /** The log's identity, as databases store it. */
    private String identity() {
        return StoredLogId.of(log, "test/1");
    }

    private static void insert(TwoPhaseTransaction tx, String resource, String id) throws SQLException {
        execute(tx.connection(resource), "INSERT INTO item VALUES ('" + id + "')");
    }

    private static String both(TwoPhaseTransaction tx) throws SQLException {
        insert(tx, "orders", "a");
        insert(tx, "stock", "b");
        insert(tx, "orders", "c");
        return "done";
    }

    private static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, PATIENCE, condition);
    }

    private boolean isFinished(TwoPhase coordinator) {
        return coordinator
                .outcome(gid)
                .filter(status -> status.state().isFinished())
                .isPresent();
    }

    /** Only this test's branches: others may share the server. */
    private List<Xid> prepared(XaDatabase database) {
        try {
            XAConnection physical = database.source().getXAConnection();
            try {
                return Stream.of(physical.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                        .filter(xid ->
                                new String(xid.getGlobalTransactionId(), StandardCharsets.US_ASCII).startsWith(gid))
                        .toList();
            } finally {
                physical.close();
            }
        } catch (SQLException | XAException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @InSurroundings
    void X1_bothAreWritten_andNothingStaysPrepared() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome =
                coordinator.begin(gid).timeout(PATIENCE).awaitPhase2(PATIENCE).run(TwoPhaseContract::both);
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, "done"));
        assertThat(items(orders)).containsExactly("a", "c");
        assertThat(items(stock)).containsExactly("b");
        assertThat(prepared(orders)).isEmpty();
        await("it is finished", () -> isFinished(coordinator));
    }

    @Test
    void X2_byJdbi_withItsOwnTransactionsJoining() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<Integer> outcome = coordinator
                .begin(gid)
                .timeout(PATIENCE)
                .awaitPhase2(PATIENCE)
                .run(tx -> {
                    Jdbi jdbi = ((XaTransaction) tx).jdbi(orders);
                    jdbi.useTransaction(handle -> handle.execute("INSERT INTO item VALUES ('a')"));
                    try (Handle handle = jdbi.open()) {
                        return handle.execute("INSERT INTO item VALUES ('b')");
                    }
                });
        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, 1));
        assertThat(items(orders)).containsExactly("a", "b");
    }

    @Test
    @InSurroundings
    void X3_aBodyThatFails_leavesNothing() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    both(tx);
                    throw new IllegalArgumentException("no");
                }))
                .hasMessage("no");
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    both(tx);
                    throw new SQLException("checked");
                }))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining(gid)
                .hasMessageContaining("checked");
        assertThat(coordinator.outcome(gid)).isEmpty();
        // The locks are free, too.
        assertThat(coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(TwoPhaseContract::both))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("a", "c");
    }

    @Test
    void X4_aParticipantThatRefuses_rollsBothBack() throws Exception {
        // Late enough that the branch is prepared. Otherwise it would just lose its connection.
        BranchEndpoint unwilling = call -> CompletableFuture.supplyAsync(
                () -> {
                    await(
                            "both are prepared",
                            () -> prepared(orders).size() == 1
                                    && prepared(stock).size() == 1);
                    return new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today");
                },
                task -> new Thread(task).start());
        TwoPhase coordinator = open(builder("first").participant("remote", unwilling));
        Outcome<String> outcome = coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
            both(tx);
            return tx.enlist("remote", new byte[0]);
        });
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("not today"));
        await(
                "nothing is prepared",
                () -> prepared(orders).isEmpty() && prepared(stock).isEmpty());
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
    }

    @Test
    void X5_theSameGidAgain_rollsItsOwnWorkBack_andAnswersWhatStands() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThat(coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(TwoPhaseContract::both))
                .isInstanceOf(Outcome.Committed.class);
        Outcome<String> again = coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
            insert(tx, "orders", "again");
            return "again";
        });
        assertThat(again).isEqualTo(new Outcome.Committed<>(gid, "again"));
        await("nothing is prepared", () -> prepared(orders).isEmpty());
        // A branch leaves that list before it has ended. Unlike a query, a write of the same key waits for its end.
        withConnection(orders, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO item (id) VALUES ('again')");
                statement.execute("DELETE FROM item WHERE id = 'again'");
            }
        });
        assertThat(items(orders)).containsExactly("a", "c");
    }

    @Test
    void X6_aBodyThatTakesTooLong_losesItsConnections() throws Exception {
        TwoPhase coordinator = coordinator();
        long began = System.nanoTime();
        assertThatThrownBy(() -> coordinator
                        .begin(gid)
                        .timeout(SECOND.multipliedBy(2))
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            LockSupport.parkNanos(SECOND.multipliedBy(4).toNanos());
                            insert(tx, "orders", "later");
                            return "late";
                        }))
                .isInstanceOf(TxnException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(PATIENCE);
        assertThat(coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            return "done";
                        }))
                .isEqualTo(new Outcome.Committed<>(gid, "done"));
    }

    @Test
    void X6_aStatementUnderWay_goesWithItsConnection() throws Exception {
        String sleep = sleep(orders.source());
        TwoPhase coordinator = coordinator();
        connect(coordinator);
        CompletableFuture<Outcome<String>> slow = new CompletableFuture<>();
        CountDownLatch written = new CountDownLatch(1);
        long began = System.nanoTime();
        new Thread(() -> slow.completeAsync(() -> sleepy(coordinator, sleep, written), Runnable::run)).start();
        if (!written.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new TooLate("The timeout passed before the statement began", null);
        }
        assertThat(slow.<Object>handle((outcome, failure) -> outcome == null ? failure : outcome)
                        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOfAny(TxnException.class, CompletionException.class, Outcome.Aborted.class);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("it was under way until then")
                .isGreaterThanOrEqualTo(SECOND.multipliedBy(2));
        assertThat(coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            return "done";
                        }))
                .isEqualTo(new Outcome.Committed<>(gid, "done"));
    }

    /** Opens a connection to the orders in advance, because that can take longer than a short timeout. */
    private static void connect(TwoPhase coordinator) throws InterruptedException {
        assertThat(coordinator
                        .begin("connect")
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            execute(tx.connection("orders"), "SELECT 1");
                            return "connected";
                        }))
                .isInstanceOf(Outcome.Committed.class);
    }

    private Outcome<String> sleepy(TwoPhase coordinator, String sleep, CountDownLatch written) {
        try {
            return coordinator.begin(gid + "2").timeout(SECOND.multipliedBy(2)).run(tx -> {
                insert(tx, "orders", "late");
                written.countDown();
                try (Statement statement = tx.connection("orders").createStatement()) {
                    statement.execute(sleep);
                }
                return "late";
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void X6_aBodyThatHasWaitedTooLongForItsConnection_doesNotGetIt() throws Exception {
        orders = orders.withMaxConnections(1).withPatience(PATIENCE);
        TwoPhase coordinator = coordinator();
        CountDownLatch wanted = new CountDownLatch(1);
        CompletableFuture<Outcome<String>> second = new CompletableFuture<>();
        assertThat(coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            insert(tx, "orders", "first");
                            Thread other = new Thread(
                                    () -> second.completeAsync(() -> impatient(coordinator, wanted), Runnable::run));
                            other.start();
                            await("it is wanted", () -> wanted.getCount() == 0);
                            LockSupport.parkNanos(SECOND.multipliedBy(3).toNanos());
                            return "done";
                        }))
                .isInstanceOf(Outcome.Committed.class);
        assertThatThrownBy(() -> second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("run out of time");
        assertThat(items(orders)).containsExactly("first");
    }

    private Outcome<String> impatient(TwoPhase coordinator, CountDownLatch wanted) {
        try {
            return coordinator.begin(gid + "2").timeout(SECOND).run(tx -> {
                wanted.countDown();
                insert(tx, "orders", "second");
                return "done";
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void X7_whatHasBeenPrepared_isNotAborted_norIsWhatWasAbortedPrepared() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(orders), identity());
        XaBranch late = begin(database, "late");
        late.prepare();
        late.abort(Runnable::run);
        assertThat(prepared(orders)).hasSize(1);
        assertThat(database.end(late.xid(), true)).isEqualTo(new BranchReply.Done());
        XaBranch early = begin(database, "early");
        early.abort(Runnable::run);
        assertThat(database.prepare(early.xid())).isInstanceOf(BranchReply.Refused.class);
        database.close();
        assertThat(prepared(orders)).isEmpty();
        assertThat(items(orders)).containsExactly("late");
    }

    private XaBranch begin(OpenDatabase database, String item) throws SQLException {
        XaBranch branch = database.begin(
                connection -> BranchXid.of(gid, "1", log.now(), connection, item.length(), "default", "first/1"),
                false);
        execute(branch.lent(), "INSERT INTO item VALUES ('" + item + "')");
        return branch;
    }

    @Test
    void X8_inside_joins() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome = coordinator
                .begin(gid)
                .timeout(PATIENCE)
                .awaitPhase2(PATIENCE)
                .run(tx -> {
                    insert(tx, "orders", "outer");
                    try {
                        assertThat(coordinator
                                        .begin("inner-" + gid)
                                        .timeout(PATIENCE)
                                        .run(inner -> {
                                            insert(inner, "orders", "inner");
                                            return 1;
                                        }))
                                .isEqualTo(new Outcome.Joined<>(gid, 1));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return "both";
                });
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("inner", "outer");
    }

    @Test
    void X8_whatFailsInside_isNotCommittedByTheOther_thoughItsBodyGoesOn() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThatThrownBy(() -> coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    insert(tx, "stock", "outer");
                    try {
                        return coordinator
                                .begin("inner-" + gid)
                                .timeout(PATIENCE)
                                .run(inner -> {
                                    insert(inner, "orders", "half");
                                    throw new IllegalArgumentException("no more");
                                });
                    } catch (IllegalArgumentException e) {
                        return "as if nothing had happened";
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .isInstanceOf(TxnException.class)
                .hasMessageContainingAll(gid, "inner-" + gid, "no more");
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
        assertThat(coordinator.outcome(gid)).isEmpty();
    }

    @Test
    void X52_whatADeadlockHasRolledBack_isNotCommittedWithoutIt_thoughTheBodyGoesOn() throws Exception {
        TwoPhase coordinator = coordinator();
        XAConnection other = orders.source().getXAConnection();
        try (Deadlock deadlock = new Deadlock(other.getConnection())) {
            Outcome<String> outcome = coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                insert(tx, "orders", "rolled back");
                SQLException failure = deadlock.strike(tx.connection("orders"));
                assertThat(Stream.iterate(failure, Objects::nonNull, SQLException::getNextException))
                        .anyMatch(cause -> SqlFailureKind.of(cause).isContention());
                try {
                    insert(tx, "orders", "after it");
                } catch (SQLException saysSo) {
                    // All databases except H2 refuse it.
                }
                insert(tx, "stock", "elsewhere");
                return "half";
            });
            assertThat(outcome)
                    .as("without the database's own words")
                    .isEqualTo(
                            new Outcome.Aborted<>(
                                    gid,
                                    "database 'orders' rolled back its changes because of a conflict with another transaction"));
            assertThat(coordinator.abortCause(gid)).contains(new AbortCause(AbortCode.BUSY, "orders", ""));
        } finally {
            other.close();
        }
        await("it is rolled back", () -> isFinished(coordinator));
        assertThat(items(orders)).isEmpty();
        assertThat(items(stock)).isEmpty();
    }

    @Test
    void X57_aBodyThatCatchesAFailure_isCommittedAsAWhole_orNotAtAll() throws Exception {
        TwoPhase coordinator = coordinator();
        Outcome<String> outcome = coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
            insert(tx, "stock", gid);
            insert(tx, "orders", gid);
            try {
                insert(tx, "orders", gid);
            } catch (SQLException duplicateKey) {
                // The body continues. PostgreSQL would now answer each commit with success, and roll back.
            }
            return "done";
        });
        await("it is over", () -> isFinished(coordinator));
        List<String> expected = outcome instanceof Outcome.Committed ? List.of(gid) : List.of();
        assertThat(items(orders)).isEqualTo(expected);
        assertThat(items(stock)).isEqualTo(expected);
    }

    /** Leaves a branch prepared, like a coordinator that dies. Its connection can stay open. */
    private BranchXid leavePrepared(XaDatabase database, String coordinator, Instant deadline, boolean open)
            throws Exception {
        return leavePrepared(database, coordinator, deadline, open, "INSERT INTO item VALUES ('left')");
    }

    private BranchXid leavePrepared(
            XaDatabase database, String coordinator, Instant deadline, boolean open, String work) throws Exception {
        OpenDatabase zombie = OpenDatabase.open(database, identity());
        opened.add(zombie); // otherwise its connection might be closed when it is garbage-collected
        XaBranch branch = zombie.begin(
                connection -> BranchXid.of(gid, "1", deadline, connection, 1, "default", coordinator), false);
        execute(branch.lent(), work);
        branch.end();
        branch.prepare();
        if (!open) {
            zombie.close();
        }
        return branch.xid();
    }

    @Test
    @InSurroundings
    void X9_whatADeadCoordinatorLeftUndecided_isRolledBack_alsoIfItsConnectionLives() throws Exception {
        for (boolean open : new boolean[] {true, false}) {
            leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), open);
            assertThat(prepared(orders)).hasSize(1);
            TwoPhase coordinator = open(builder("finder"));
            await("nothing is prepared", () -> prepared(orders).isEmpty());
            assertThat(items(orders)).isEmpty();
            assertThat(coordinator.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
            coordinator.close();
        }
    }

    @Test
    void X10_whatALivingCoordinatorHasPrepared_isLeftAloneUntilItsDeadline() throws Exception {
        TwoPhase living = open(builder("living"));
        living.begin("any").timeout(PATIENCE).run(tx -> "joins the log");
        String coordinator = log.join("other", Duration.ofMinutes(1)).coordinator();
        Instant deadline = log.now().plusSeconds(10);
        leavePrepared(orders, coordinator, deadline, true);
        try {
            assertIsSeenWaiting(living, coordinator);
        } catch (AssertionError | IndexOutOfBoundsException e) {
            if (log.now().isBefore(deadline)) {
                throw e;
            }
            throw new TooLate("The deadline passed before the end of the check", e);
        }
        await("its deadline is over", () -> prepared(orders).isEmpty());
        assertThat(living.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
    }

    private void assertIsSeenWaiting(TwoPhase living, String coordinator) {
        awaitLooks();
        assertThat(prepared(orders)).hasSize(1);
        await("it is seen waiting", () -> !living.inDoubt().isEmpty());
        assertThat(living.inDoubt())
                .singleElement()
                .satisfies(waiting -> assertThat(waiting.gid()).isEqualTo(gid))
                .satisfies(waiting -> assertThat(waiting.database()).isEqualTo("orders"))
                .satisfies(waiting -> assertThat(waiting.coordinator()).isEqualTo(coordinator));
        Duration age = living.inDoubt().get(0).age();
        assertThat(age).isPositive();
        await(
                "it gets older",
                () -> living.inDoubt().stream()
                        .anyMatch(waiting -> waiting.age().compareTo(age) > 0));
        assertThat(living.outcome(gid)).isEmpty();
    }

    /** Their names differ only in the last letter, and are too long for XA ids. */
    @Test
    void X55_coordinatorsWithLongNames_workSideBySide_andLeaveEachOthersBranchesAlone() throws Exception {
        BranchEndpoint slow = call -> CompletableFuture.supplyAsync(
                () -> {
                    awaitLooks();
                    return new BranchReply.Done();
                },
                task -> new Thread(task).start());
        List<TwoPhase> coordinators = new ArrayList<>();
        for (String pod : List.of("orders-7d9c5b6d4f-x2x9k", "orders-7d9c5b6d4f-x2x9j")) {
            coordinators.add(open(builder(pod)
                    .lease(PATIENCE)
                    .home("order-service-production")
                    .participant("remote", slow)));
        }
        for (TwoPhase coordinator : coordinators) {
            String own = gid + coordinators.indexOf(coordinator);
            Outcome<String> outcome = coordinator.begin(own).timeout(PATIENCE).run(tx -> {
                insert(tx, "orders", own);
                tx.enlist("remote", new byte[0]);
                return own;
            });
            assertThat(outcome).isEqualTo(new Outcome.Committed<>(own, own));
        }
        await("both are committed", () -> items(orders).size() == 2);
    }

    /** An XA id that belongs to another application, for example. */
    private record Foreign(int getFormatId, String gid) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return gid.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {'1'};
        }
    }

    private BranchXid xidOn(XaDatabase database) throws SQLException {
        List<String> owner = new ArrayList<>();
        withConnection(database, connection -> owner.add(TestShop.owner(connection, identity())));
        return BranchXid.of(gid, "1", log.now(), 0, 1, "default", "dead/1").ownedBy(owner.get(0));
    }

    @Test
    void X11_branchesOfOthers_areLeftAlone() throws Exception {
        coordinator();
        // Both logs have the default name, and both databases are on one server, which lists all branches.
        Xid ofALogOfTheSameName = xidOn(stock);
        XAConnection physical = orders.source().getXAConnection();
        Connection connection = physical.getConnection();
        for (Xid each :
                List.of(new Foreign(1, gid + "1"), new Foreign(BranchXid.FORMAT, gid + "2"), ofALogOfTheSameName)) {
            XAResource xa = physical.getXAResource();
            xa.start(each, XAResource.TMNOFLAGS);
            execute(connection, "INSERT INTO item VALUES ('" + UUID.randomUUID() + "')");
            xa.end(each, XAResource.TMSUCCESS);
            xa.prepare(each);
            awaitLooks();
            assertThat(prepared(orders)).hasSize(1);
            xa.commit(each, false);
        }
        physical.close();
    }

    @Test
    void X54_branchesOfAnotherLogOfTheSameName_areLeftAlone_onTheSameDatabaseToo() throws Exception {
        TwoPhase coordinator = open(builder("first").home("twin"));
        JdbcDataSource elsewhere = new JdbcDataSource();
        elsewhere.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        TxnLog other = SqlTxnLog.using(elsewhere);
        OpenDatabase zombie = OpenDatabase.open(orders, StoredLogId.of(other, "dead/1"));
        opened.add(zombie);
        XaBranch branch = zombie.begin(
                connection -> BranchXid.of(gid, "1", Instant.EPOCH, connection, 1, "twin", "dead/1"), false);
        execute(branch.lent(), "INSERT INTO item VALUES ('left')");
        branch.end();
        branch.prepare();
        awaitLooks();
        assertThat(prepared(orders)).hasSize(1);
        assertThat(coordinator.inDoubt()).isEmpty();
        open(builder("finder").home("twin").log(other));
        await("its own coordinators end it", () -> prepared(orders).isEmpty());
        assertThat(coordinator.outcome(gid)).isEmpty();
    }

    @Test
    void X11_connectionsOfOthers_areLeftAlone_alsoWithTheNumberOfOneThatHasPreparedABranch() throws Exception {
        XAConnection physical = orders.source().getXAConnection();
        try {
            Connection ofSomebodyElse = physical.getConnection();
            OpenDatabase zombie = OpenDatabase.open(orders, identity());
            opened.add(zombie);
            long number = number(ofSomebodyElse);
            XaBranch branch = zombie.begin(
                    connection -> BranchXid.of(gid, "1", log.now().plusSeconds(3600), number, 1, "default", "dead/1"),
                    false);
            execute(branch.lent(), "INSERT INTO item VALUES ('left')");
            branch.prepare();
            leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), true, "INSERT INTO item VALUES ('second')");
            coordinator();
            // To end the second branch, the coordinator ends its connection. It treats both branches alike.
            await("the second branch is ended", () -> prepared(orders).size() <= 1);
            awaitLooks();
            assertThat(number(ofSomebodyElse)).isEqualTo(number);
            zombie.close();
            await("nothing is prepared", () -> prepared(orders).isEmpty());
        } finally {
            physical.close();
        }
    }

    static long number(Connection connection) throws SQLException {
        String query = switch (Dialect.of(connection).kind()) {
            case H2 -> "SELECT SESSION_ID()";
            case MYSQL -> "SELECT CONNECTION_ID()";
            case POSTGRESQL -> "SELECT pg_backend_pid()";
        };
        try (Statement statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    @Test
    void X12_aCommitThatTheLogKnows_isCarriedOutByAnotherCoordinator_whoeverHoldsTheConnection() throws Exception {
        BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), true);
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        TwoPhase coordinator = open(builder("finder"));
        await("it is finished", () -> isFinished(coordinator));
        assertThat(items(orders)).containsExactly("left");
        assertThat(prepared(orders)).isEmpty();
    }

    @Test
    void X12_aCommit_isNotTakenForDone_byADatabaseThatNeverHadTheBranch() throws Exception {
        BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), false);
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        XaDatabase right = orders;
        orders = XaDatabase.of("orders", database());
        try (TwoPhase misled = open(builder("misled").maxAttempts(1))) {
            await(
                    "it is complained of, or done",
                    () -> isFinished(misled)
                            || !misled.admin().needingAttention(1).isEmpty());
            if (isFinished(misled)) { // the same server has both, and ends what is in any
                assertThat(items(right)).containsExactly("left");
                return;
            }
            assertThat(misled.admin().needingAttention(1).get(0).note()).contains("another database", "(orders)");
        }
        assertThat(prepared(right)).hasSize(1);
        orders = right;
        TwoPhase coordinator = open(builder("finder"));
        assertThat(coordinator.admin().retry(gid)).isTrue();
        await("it is finished", () -> isFinished(coordinator));
        assertThat(items(orders)).containsExactly("left");
    }

    @Test
    void X51_aBranchThatHasOnlyLocked_isCommittedWithoutComplaint() throws Exception {
        commitWhatHasOnlyLocked(true);
    }

    @Test
    void X51_aBranchThatHasOnlyLocked_isCommittedWithoutComplaint_alsoIfItsConnectionIsLost() throws Exception {
        commitWhatHasOnlyLocked(false);
    }

    private void commitWhatHasOnlyLocked(boolean open) throws Exception {
        withConnection(orders, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        BranchXid left =
                leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), open, "SELECT * FROM item FOR UPDATE");
        var branch = new TxnBranch(left.branch(), "orders", left.payload());
        log.decide(new TxnProposal(gid, Decision.COMMIT, left.deadline(), "dead/1", List.of(branch)));
        TwoPhase coordinator = open(builder("finder"));
        await("it is finished", () -> isFinished(coordinator));
        assertThat(coordinator.admin().needingAttention(1)).isEmpty();
        assertThat(prepared(orders)).isEmpty();
    }

    @Test
    void X13_whatIsWrongWithADatabase_isSaidAtTheStart() {
        assertThatThrownBy(() -> builder("first").database(orders))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("orders");
        XaDatabase twice = XaDatabase.of("twice", orders.source());
        assertThatThrownBy(() -> open(builder("first").database(twice)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'twice'", "is known as", "'orders'"); // either may open first
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.withMaxConnections(0))
                .withMessageContaining("maxConnections");
    }

    @Test
    void X13_aDatabaseUnderAnotherNameThanBefore_isRefused_untilItHasBeenToldThatName() throws SQLException {
        coordinator().close();
        orders = XaDatabase.of("sales", orders.source());
        Throwable refusal = catchThrowable(this::coordinator);
        assertThat(refusal).isInstanceOf(ConfigurationException.class).hasMessageContainingAll("'sales'", "'orders'");
        String renaming = String.valueOf(refusal.getMessage()).replaceFirst(".*and (?=UPDATE )", "");
        withConnection(orders, connection -> execute(connection, renaming));
        assertThat(prepared(orders)).isEmpty();
        coordinator();
    }

    @Test
    void X13_aStartThatIsRefused_leavesNoNames() throws SQLException {
        XaDatabase right = stock;
        stock = XaDatabase.of("stock", orders.source());
        assertThatThrownBy(this::coordinator).isInstanceOf(ConfigurationException.class);
        stock = right;
        coordinator();
    }

    @Test
    void X14_whatTheBodyMayNotDo() throws Exception {
        TwoPhase coordinator = coordinator();
        assertThat(coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    assertThatThrownBy(() -> tx.connection("orders").commit()).isInstanceOf(SQLException.class);
                    assertThatThrownBy(() -> tx.connection("nowhere"))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("nowhere")
                            .hasMessageContaining("orders");
                    assertThatThrownBy(() -> tx.enlist("orders", new byte[0]))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("orders");
                    return "fine";
                }))
                .isInstanceOf(Outcome.Committed.class);
    }

    private int paid() {
        return Jdbi.create(logDatabase)
                .withHandle(handle -> handle.select("SELECT COUNT(*) FROM paid")
                        .mapTo(Integer.class)
                        .one());
    }

    private Outcome<String> order(TwoPhase coordinator, String number, String item, boolean refused)
            throws InterruptedException {
        return coordinator
                .begin(gid + number)
                .timeout(PATIENCE)
                .awaitPhase2(PATIENCE)
                .run(
                        tx -> {
                            insert(tx, "orders", item);
                            insert(tx, "stock", item);
                            tx.enlist("shop", (refused ? "no" : "yes").getBytes(StandardCharsets.UTF_8));
                            return item;
                        },
                        (connection, value) -> {
                            execute(connection, "INSERT INTO paid VALUES ('" + value + "')");
                            if (value.equals("broke")) {
                                throw new SQLException("no money");
                            }
                        });
    }

    @Test
    void X15_aLastResource_isWrittenWithTheDecision_orNotAtAll() throws Exception {
        Jdbi.create(logDatabase).useHandle(handle -> handle.execute("CREATE TABLE paid (id VARCHAR(64) NOT NULL)"));
        BranchEndpoint shop = call -> CompletableFuture.completedStage(
                call.operation() == Operation.TRY
                                && new String(call.payload().toByteArray(), StandardCharsets.UTF_8).equals("no")
                        ? new BranchReply.Refused(BranchReply.Code.BUSINESS, "closed")
                        : new BranchReply.Done());
        TwoPhase coordinator = open(builder("first").participant("shop", shop));
        assertThat(order(coordinator, "1", "a", false)).isEqualTo(new Outcome.Committed<>(gid + "1", "a"));
        assertThat(order(coordinator, "1", "again", false)).isInstanceOf(Outcome.Committed.class);
        assertThat(order(coordinator, "2", "b", true)).isInstanceOf(Outcome.Aborted.class);
        assertThatThrownBy(() -> order(coordinator, "3", "broke", false))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining("no money");
        assertThat(paid()).isEqualTo(1);
        await("the rest is rolled back", () -> coordinator.unfinished(1).isEmpty());
        assertThat(items(orders)).containsExactly("a");
        assertThat(items(stock)).containsExactly("a");
        assertThat(coordinator.outcome(gid + "3").orElseThrow().state()).isEqualTo(TxnState.ABORTED);
    }

    @Test
    void X16_aLastResourceAlone_isCommittedInOnePhase() throws Exception {
        Jdbi.create(logDatabase).useHandle(handle -> handle.execute("CREATE TABLE paid (id VARCHAR(64) NOT NULL)"));
        TwoPhase coordinator = coordinator();
        for (int run = 1; run <= 2; run++) {
            assertThat(coordinator
                            .begin(gid)
                            .timeout(PATIENCE)
                            .run(
                                    tx -> "a",
                                    (connection, value) -> execute(connection, "INSERT INTO paid VALUES ('a')")))
                    .isEqualTo(new Outcome.Committed<>(gid, "a"));
            await("it is finished", () -> isFinished(coordinator));
            assertThat(paid()).as("by run %s", run).isEqualTo(1);
        }
        assertThatThrownBy(
                        () -> coordinator.begin(gid + "outer").timeout(PATIENCE).run(tx -> inside(coordinator)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(gid + "inner", gid + "outer");
    }

    private Outcome<String> inside(TwoPhase coordinator) {
        try {
            return coordinator.begin(gid + "inner").timeout(PATIENCE).run(tx -> "b", (connection, value) -> {});
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** May cut connections when a branch is committed. */
    private TwoPhase inOnePhase(FragileProcess process) {
        XaDatabase fragile = XaDatabase.of("orders", process.around(orders.source(), () -> {}));
        return open(TwoPhaseCoordinator.builder()
                .log(log)
                .name("one-phase")
                .lease(LEASE)
                .scanEvery(Duration.ofMillis(100))
                .database(fragile)
                .database(stock)
                .onePhase());
    }

    private static FragileProcess losing(boolean after) {
        return new FragileProcess(new Point("XAResource.commit", after, Victim.CONNECTION), 1);
    }

    private static Outcome<String> alone(TwoPhase coordinator, String gid, String item) throws InterruptedException {
        return coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
            insert(tx, "orders", item);
            return item;
        });
    }

    @Test
    @InSurroundings
    void X17_oneDatabaseAlone_isCommittedInOnePhase_andAnswersForIt() throws Exception {
        FragileProcess process = new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0);
        TwoPhase coordinator = inOnePhase(process);
        assertThat(alone(coordinator, gid, "a")).isEqualTo(new Outcome.Committed<>(gid, "a"));
        assertThat(alone(coordinator, gid, "again")).isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("a");
        assertThat(process.passed().keySet()).noneMatch(key -> key.startsWith("XAResource.prepare"));
        assertThat(log.find(gid)).isEmpty();
        assertThat(coordinator.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.resolve(gid).state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.admin().force(gid, true, "seen").state()).isEqualTo(TxnState.COMMITTED);
        assertThat(coordinator.admin().show(gid)).isPresent();
        assertThatThrownBy(() -> coordinator.admin().force(gid, false, "undone"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(gid);
        assertThat(log.find(gid)).isEmpty();
        assertThat(inTwo(coordinator, gid, "b")).isInstanceOf(Outcome.Committed.class);
        assertThat(items(stock)).as("of another run of the same gid").isEmpty();
        assertThat(inTwo(coordinator, gid + "2", "b")).isInstanceOf(Outcome.Committed.class);
        assertThat(items(stock)).containsExactly("b");
        assertThat(log.find(gid + "2")).isPresent();
        assertThat(coordinator.resolve(gid + "2").state().isCommit()).isTrue();
        assertThatThrownBy(() -> coordinator.admin().force(gid + "2", false, "undone"))
                .isInstanceOf(IllegalStateException.class);
        assertThat(inTwo(coordinator, gid + "2", "again")).isInstanceOf(Outcome.Committed.class);
        assertThat(alone(coordinator, gid + "2", "late")).isInstanceOf(Outcome.Committed.class);
        assertThat(items(orders)).containsExactly("a", "b");
    }

    private static Outcome<String> inTwo(TwoPhase coordinator, String gid, String item) throws InterruptedException {
        return coordinator.begin(gid).timeout(PATIENCE).awaitPhase2(PATIENCE).run(tx -> {
            insert(tx, "stock", item);
            insert(tx, "orders", item);
            return item;
        });
    }

    @Test
    void X18_whatIsDecidedAgainst_noDatabaseCommitsAlone() throws Exception {
        TwoPhase coordinator = inOnePhase(new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0));
        assertThat(coordinator.resolve(gid + "1").state()).isEqualTo(TxnState.ABORTED);
        assertThat(coordinator.admin().force(gid + "2", false, "unwanted").state())
                .isEqualTo(TxnState.ABORTED);
        for (String number : List.of("1", "2")) {
            assertThat(alone(coordinator, gid + number, "a")).isInstanceOf(Outcome.Aborted.class);
        }
        assertThat(coordinator.begin(gid + "3").timeout(PATIENCE).run(tx -> {
                    insert(tx, "orders", "a");
                    assertThat(coordinator.outcome(gid + "3")).isEmpty();
                    coordinator.resolve(gid + "3"); // as by an operator who does not wait
                    return "a";
                }))
                .isInstanceOf(Outcome.Aborted.class);
        assertThat(items(orders)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> coordinator.admin().force(gid + "4", false, " "))
                .withMessageContaining("reason");
        assertThat(alone(coordinator, gid + "4", "a")).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void X19_aLostAnswerOfALoneCommit_isAskedForInItsDatabase() throws Exception {
        for (boolean after : new boolean[] {false, true}) {
            FragileProcess process = losing(after);
            TwoPhase coordinator = inOnePhase(process);
            String id = gid + after;
            String item = "a" + after;
            Outcome<String> expected = after
                    ? new Outcome.Committed<>(id, item)
                    : new Outcome.Aborted<>(id, "database 'orders' did not commit it");
            assertThat(alone(coordinator, id, item))
                    .as("without the database's own words")
                    .isEqualTo(expected);
            assertThat(process.hasFired()).isTrue();
            assertThat(coordinator
                            .outcome(gid + after)
                            .filter(known -> known.state().isCommit())
                            .isPresent())
                    .isEqualTo(after);
            coordinator.close();
        }
        assertThat(items(orders)).containsExactly("atrue");
    }

    private static List<String> read(TwoPhaseTransaction tx, String resource, String suffix) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Statement statement = tx.connection(resource).createStatement();
                var rows = statement.executeQuery("SELECT id FROM item ORDER BY id" + suffix)) {
            while (rows.next()) {
                found.add(rows.getString(1));
            }
        }
        return found;
    }

    @Test
    void X44_aBranchThatOnlyReads_endsWithItsVote() throws Exception {
        withConnection(stock, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<BranchReply> vote = new CompletableFuture<>();
        BranchEndpoint shop = call -> {
            asked.countDown();
            return call.operation() == Operation.TRY
                    ? vote.copy()
                    : CompletableFuture.completedStage(new BranchReply.Done());
        };
        TwoPhase coordinator = open(builder("first").participant("shop", shop));
        CompletableFuture<Outcome<List<String>>> running = CompletableFuture.supplyAsync(() -> {
            try {
                return coordinator
                        .begin(gid)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            tx.readOnly("stock");
                            insert(tx, "orders", "a");
                            tx.enlist("shop", new byte[0]);
                            return read(tx, "stock", refusesWrites() ? readersLock() : "");
                        });
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(asked.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await("orders are prepared", () -> prepared(orders).size() == 1);
        // Waits until its lock is free.
        withConnection(stock, connection -> execute(connection, "UPDATE item SET id = 'changed' WHERE id = 'there'"));
        assertThat(prepared(stock)).isEmpty();
        assertThat(running).isNotDone();
        vote.complete(new BranchReply.ReadOnly());
        assertThat(running.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new Outcome.Committed<>(gid, List.of("there")));
        assertThat(log.find(gid).orElseThrow().branches())
                .extracting(TxnBranch::participant)
                .containsExactly("orders");

        // Its connection can be used for writes again.
        assertThat(coordinator
                        .begin(gid + "2")
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            insert(tx, "stock", "b");
                            return "written";
                        }))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(items(stock)).contains("b");
    }

    @Test
    void X44_whoOnlyReads_mayLock_andMayNotWrite() throws Exception {
        withConnection(stock, connection -> execute(connection, "INSERT INTO item VALUES ('there')"));
        TwoPhase coordinator = coordinator();
        assertThat(coordinator
                        .begin(gid + "1")
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            tx.readOnly("orders");
                            tx.readOnly("stock");
                            return read(tx, "stock", readersLock());
                        }))
                .isEqualTo(new Outcome.Committed<>(gid + "1", List.of("there")));
        TwoPhaseBody<String> writing = tx -> {
            tx.readOnly("stock");
            insert(tx, "orders", "a");
            insert(tx, "stock", "a");
            return "written";
        };
        if (refusesWrites()) {
            for (TwoPhaseBody<?> refused : List.<TwoPhaseBody<?>>of(writing, tx -> {
                tx.readOnly("stock");
                return read(tx, "stock", " FOR UPDATE");
            })) {
                assertThatThrownBy(() ->
                                coordinator.begin(gid + "2").timeout(PATIENCE).run(refused))
                        .isInstanceOf(TxnException.class)
                        .hasMessageFindingMatch("(?i)read.only");
            }
            assertThat(items(orders)).isEmpty();
            assertThat(items(stock)).containsExactly("there");
        } else {
            assertThat(coordinator
                            .begin(gid + "2")
                            .timeout(PATIENCE)
                            .awaitPhase2(PATIENCE)
                            .run(writing))
                    .isInstanceOf(Outcome.Committed.class);
            assertThat(items(stock)).as("it stands or falls with the rest").containsExactly("a", "there");
        }
        assertThat(coordinator.begin(gid + "3").timeout(PATIENCE).run(tx -> {
                    tx.connection("stock");
                    assertThatThrownBy(() -> tx.readOnly("stock"))
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContaining("stock");
                    assertThatThrownBy(() -> tx.readOnly("nowhere"))
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining("nowhere");
                    return "fine";
                }))
                .isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void X44_aVoteWhoseAnswerWasLost_isGivenAgain() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(stock), identity());
        XaBranch branch = database.begin(
                connection -> BranchXid.of(gid, "1", log.now(), connection, 1, "default", "first/1"), true);
        branch.end();
        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(database.prepare(branch.xid())).isEqualTo(new BranchReply.ReadOnly());
        }
        database.close();
    }

    @Test
    void X44_whoOnlyReads_needsNoDatabaseToDecide() throws Exception {
        FragileProcess process = new FragileProcess(new Point("nowhere", false, Victim.MESSAGE), 0);
        TwoPhase coordinator = inOnePhase(process);
        assertThat(coordinator.begin(gid).timeout(PATIENCE).run(tx -> {
                    tx.readOnly("orders");
                    return read(tx, "orders", "");
                }))
                .isEqualTo(new Outcome.Committed<>(gid, List.of()));
        assertThat(process.passed().keySet())
                .noneMatch(key -> key.startsWith("XAResource.prepare") || key.startsWith("XAResource.commit"))
                .anyMatch(key -> key.startsWith("XAResource.rollback"));
    }

    @Test
    void X45_aDatabaseThatDoesNotAnswerAtTheStart_holdsUpNoOther() throws Exception {
        for (boolean onePhase : new boolean[] {false, true}) {
            BranchXid left = leavePrepared(orders, "dead/1", log.now().plusSeconds(3600), false);
            AtomicBoolean down = new AtomicBoolean(true);
            TwoPhaseCoordinator.Builder parts = TwoPhaseCoordinator.builder()
                    .log(log)
                    .name("first")
                    .lease(LEASE)
                    .scanEvery(Duration.ofMillis(100))
                    .database(orders)
                    .database(XaDatabase.of("stock", downWhile(down, stock.source())));
            TwoPhase coordinator = open(onePhase ? parts.onePhase() : parts);
            String number = gid + onePhase;
            assertThatThrownBy(() -> coordinator.begin(number).timeout(PATIENCE).run(TwoPhaseContract::both))
                    .isInstanceOf(TxnException.class)
                    .hasMessageContaining("stock");
            await(
                    "what the others have in doubt is ended",
                    () -> prepared(orders).isEmpty());
            if (!onePhase) { // else all databases would be asked
                assertThat(coordinator.outcome(left.gid()).orElseThrow().state())
                        .isEqualTo(TxnState.ABORTED);
            }
            down.set(false);
            await("it takes part", () -> isCommitted(coordinator, number));
            await("nothing is in doubt", () -> prepared(orders).isEmpty());
            assertThat(items(stock)).containsExactly("b");
            coordinator.close();
            for (XaDatabase each : List.of(orders, stock)) {
                withConnection(each, connection -> execute(connection, "DELETE FROM item"));
            }
        }
    }

    static XADataSource downWhile(AtomicBoolean down, XADataSource source) {
        return WatchedSource.of(source, () -> {
            if (down.get()) {
                throw new SQLException("nobody listens there");
            }
        });
    }

    private static boolean isCommitted(TwoPhase coordinator, String gid) {
        try {
            return coordinator
                            .begin(gid)
                            .timeout(PATIENCE)
                            .awaitPhase2(PATIENCE)
                            .run(TwoPhaseContract::both)
                    instanceof Outcome.Committed;
        } catch (TxnException notYet) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Connection, statement and unread result that a body has kept after its end. */
    private record Kept(TwoPhaseTransaction tx, Connection connection, Statement statement, ResultSet rows, Jdbi jdbi) {
        static Kept of(TwoPhaseTransaction tx) throws SQLException {
            Connection connection = tx.connection("orders");
            Statement statement = connection.createStatement();
            return new Kept(
                    tx,
                    connection,
                    statement,
                    statement.executeQuery("SELECT id FROM item"),
                    XaDatabase.jdbi(tx, "orders"));
        }

        void requireUseless() throws SQLException {
            String insert = "INSERT INTO item VALUES ('straggler')";
            for (ThrowingCallable use : List.<ThrowingCallable>of(
                    () -> execute(connection, insert),
                    () -> connection.prepareStatement(insert).close(),
                    connection::getMetaData,
                    connection::getAutoCommit,
                    () -> statement.execute(insert),
                    () -> execute(statement.getConnection(), insert),
                    statement::cancel,
                    rows::next,
                    () -> rows.getStatement().execute(insert),
                    () -> jdbi.useHandle(handle -> handle.execute(insert)),
                    () -> execute(tx.connection("orders"), insert),
                    () -> execute(tx.connection("stock"), insert))) {
                assertThatThrownBy(use).hasStackTraceContaining("ransaction '" + tx.gid() + "'");
            }
            assertThat(connection.isClosed()).isTrue();
            assertThat(statement.isClosed()).isTrue();
            rows.close();
            statement.close();
            connection.close();
        }
    }

    @Test
    void X49_whatABodyWasLent_isOfNoUseAfterIt() throws Exception {
        orders = orders.withMaxConnections(1);
        List<TwoPhaseBody<String>> bodies = List.of(tx -> "committed", tx -> {
            throw new IllegalArgumentException("rolled back");
        });
        for (boolean onePhase : new boolean[] {false, true}) {
            TwoPhaseCoordinator.Builder parts = builder("first");
            TwoPhase coordinator = open(onePhase ? parts.onePhase() : parts);
            for (boolean readOnly : new boolean[] {true, false}) {
                for (TwoPhaseBody<String> body : bodies) {
                    useless(coordinator, readOnly, body);
                }
            }
            coordinator.close();
        }
        assertThat(items(orders)).isNotEmpty().allMatch(item -> item.startsWith("next"));
    }

    @Test
    void X49_whatABodyHasLeftAtWork_keepsNobodyPastTheTimeout() throws Exception {
        assertThat(leaveAtWork(open(builder("first")))).isInstanceOf(Outcome.Aborted.class);
    }

    @Test
    void X49_whatABodyHasLeftAtWork_keepsNobodyPastTheTimeout_norItsLocks_whenItWasToCommitInOnePhase()
            throws Exception {
        assertThat(leaveAtWork(open(builder("first").onePhase()))).isNotInstanceOf(Outcome.Committed.class);
    }

    private Outcome<String> leaveAtWork(TwoPhase coordinator) throws Exception {
        String endless = sleep(orders.source());
        connect(coordinator);
        CompletableFuture<String> atWork = new CompletableFuture<>();
        long end = System.nanoTime() + PATIENCE.toNanos();
        Outcome<String> outcome = coordinator
                .begin(gid)
                .timeout(Duration.ofSeconds(2))
                .run(tx -> {
                    Statement statement = tx.connection("orders").createStatement();
                    Thread worker = new Thread(() -> {
                        try {
                            statement.execute(endless);
                        } catch (SQLException e) {
                            // Its connection was closed.
                        }
                        atWork.complete("ended");
                    });
                    worker.start();
                    await("it is at work", () -> isInDriver(worker));
                    return "value";
                });
        TooLate.check(end, "an answer, which is %s", outcome);
        assertThat(atWork.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("ended");
        return outcome;
    }

    private static boolean isInDriver(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().matches("(org\\.h2|com\\.mysql|org\\.postgresql)\\..*"));
    }

    private void useless(TwoPhase coordinator, boolean readOnly, TwoPhaseBody<String> body) throws Exception {
        CompletableFuture<Kept> keeping = new CompletableFuture<>();
        try {
            Outcome<String> unused = coordinator
                    .begin("kept-" + UUID.randomUUID())
                    .timeout(PATIENCE)
                    .awaitPhase2(PATIENCE)
                    .run(tx -> {
                        if (readOnly) {
                            tx.readOnly("orders");
                        }
                        keeping.complete(Kept.of(tx));
                        return body.run(tx);
                    });
        } catch (IllegalArgumentException e) {
            // The failure is expected.
        }
        Kept kept = keeping.join();
        kept.requireUseless(); // while no transaction uses the connection
        String next = "next-" + UUID.randomUUID();
        assertThat(coordinator
                        .begin(next)
                        .timeout(PATIENCE)
                        .awaitPhase2(PATIENCE)
                        .run(tx -> {
                            insert(tx, "orders", next);
                            kept.requireUseless();
                            return next;
                        }))
                .isEqualTo(new Outcome.Committed<>(next, next));
    }

    @Test
    void X49_whatABodyWasLent_isOfNoUse_whenItsConnectionIsTakenFromIt() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(orders), identity());
        for (int way = 0; way < 3; way++) {
            XaBranch branch = begin(database, "lost".repeat(way + 1));
            switch (way) {
                case 0 -> database.abort(branch);
                case 1 -> database.forget(branch);
                default -> database.discard(branch);
            }
            assertThatThrownBy(() -> branch.lent().createStatement())
                    .as("way %s", way)
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining(gid);
        }
        database.close();
    }

    /** Writes on the kept connection until that is refused, and returns the refusal. */
    private static Exception straggle(Connection kept, String prefix, AtomicInteger written) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - end < 0) {
            try {
                execute(kept, "INSERT INTO item VALUES ('" + prefix + written.get() + "')");
                written.incrementAndGet();
            } catch (SQLException e) {
                return e;
            }
        }
        return new IllegalStateException("It was not refused");
    }

    @Test
    void X49_whatABodyHasBegun_endsBeforeItsBranchDoes_orIsRefused() throws Exception {
        orders = orders.withMaxConnections(1);
        TwoPhase coordinator = coordinator();
        for (int round = 0; round < 10; round++) {
            boolean fails = round % 2 == 1;
            String prefix = "s" + round + "-";
            AtomicInteger written = new AtomicInteger();
            CompletableFuture<Exception> refused = new CompletableFuture<>();
            run(coordinator, gid + round, fails, tx -> {
                Connection kept = tx.connection("orders");
                new Thread(() -> refused.complete(straggle(kept, prefix, written))).start();
                await("it writes", () -> written.get() > 0 || refused.isDone());
            });
            run(coordinator, gid + round + "next", !fails, tx -> insert(tx, "orders", prefix + "next"));
            assertThat(refused.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining(gid + round);
            Predicate<String> isNext = item -> item.endsWith("next");
            List<String> items = items(orders).stream()
                    .filter(item -> item.startsWith(prefix))
                    .toList();
            assertThat(items.stream().filter(isNext.negate())).hasSize(fails ? 0 : written.get());
            assertThat(items.stream().filter(isNext)).hasSize(fails ? 1 : 0);
        }
    }

    /** A body that writes. */
    @FunctionalInterface
    private interface Writing {
        void by(TwoPhaseTransaction tx) throws SQLException;
    }

    private static void run(TwoPhase coordinator, String gid, boolean fails, Writing writing) throws Exception {
        try {
            assertThat(coordinator
                            .begin(gid)
                            .timeout(PATIENCE)
                            .awaitPhase2(PATIENCE)
                            .run(tx -> {
                                writing.by(tx);
                                if (fails) {
                                    throw new IllegalArgumentException("no");
                                }
                                return gid;
                            }))
                    .isEqualTo(new Outcome.Committed<>(gid, gid));
        } catch (IllegalArgumentException e) {
            assertThat(fails).isTrue();
        }
    }

    @Test
    void X58_branchesFromSeveralThreads_areDecidedTogether() throws Exception {
        TwoPhase twoPhase = TwoPhaseCoordinator.builder()
                .log(log)
                .lease(LEASE)
                .database(asSeen(orders))
                .database(asSeen(stock))
                .participant("remote", call -> CompletableFuture.completedStage(new BranchReply.Done()))
                .onePhase()
                .open();
        opened.add(0, twoPhase);

        twoPhase.begin(gid)
                .timeout(PATIENCE)
                .awaitPhase2(PATIENCE)
                .run(tx -> {
                    List<Callable<Object>> threads = new ArrayList<>();
                    for (int i = 0; i < 4; i++) {
                        threads.addAll(List.of(
                                () -> tx.connection("orders"),
                                () -> tx.connection("stock"),
                                () -> tx.enlist("remote", new byte[0])));
                    }
                    assertThat(Set.copyOf(assertDoesNotThrow(() -> Crowd.run(threads))))
                            .as("two connections and four ids")
                            .hasSize(6);
                    execute(tx.connection("orders"), "INSERT INTO item VALUES ('order')");
                    execute(tx.connection("stock"), "INSERT INTO item VALUES ('piece')");
                    return "done";
                })
                .orElseThrow();

        assertThat(log.find(gid).orElseThrow().branches())
                .extracting(branch -> branch.id().charAt(0))
                .containsExactly('1', '2', '3', '4', '5', '6');
        assertThat(List.of(items(orders), items(stock))).containsExactly(List.of("order"), List.of("piece"));

        TwoPhaseTransaction ended = twoPhase.begin(gid + "-alone")
                .timeout(PATIENCE)
                .run(tx -> {
                    execute(tx.connection("orders"), "INSERT INTO item VALUES ('alone')");
                    return tx;
                })
                .orElseThrow();
        assertThatThrownBy(() -> ended.enlist("remote", new byte[0])).hasMessageContaining("its body has returned");
    }
}
