package io.coordkit.txn.twophase.outage;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A plain dump locks the log's table, and then waits for a table that a prepared branch has locked. The branch is in
 * another database of the server, so it is prepared without the lock on the log; see {@link VoteOrderCases}.
 */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
abstract class LockedLogCases {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** The log gives a write up after ten attempts of 1 s. */
    private static final int ATTEMPTS = 10;

    private final TestShop shop;
    private final Handle dump;
    private final TwoPhase coordinator;
    private final List<Operation> remoteCalls = new CopyOnWriteArrayList<>();
    private final AtomicBoolean losesNextDecision = new AtomicBoolean();
    private final AtomicBoolean isPoolExhausted = new AtomicBoolean();
    private final AtomicInteger attempts = new AtomicInteger();

    LockedLogCases(SqlServer server) {
        shop = new TestShop(server::createDatabase);
        dump = Jdbi.open(shop.url());
        coordinator = shop.open(TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(new MysqlDataSource() {
                    @Override
                    public Connection getConnection() throws SQLException {
                        if (isPoolExhausted.get()) {
                            throw new SQLTransientConnectionException("Connection is not available");
                        }
                        return watched(DriverManager.getConnection(shop.url()));
                    }
                }))
                .logTimeout(Duration.ofSeconds(2))
                .database(XaDatabase.of("shop", XaSources.of(server.createDatabase("x" + shop.name()))))
                .participant("remote", call -> {
                    remoteCalls.add(call.operation());
                    return CompletableFuture.completedStage(new BranchReply.Done());
                }));
    }

    private Connection watched(Connection real) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")
                            && arguments[0].toString().contains("(decided_ms, gid")) {
                        attempts.incrementAndGet();
                        if (losesNextDecision.getAndSet(false)) {
                            throw new SQLException("Communications link failure", "08S01");
                        }
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
    }

    @AfterEach
    void close() {
        dump.close();
        shop.close();
    }

    private String writeAndLock(TwoPhaseTransaction tx, String tables) throws SQLException {
        write(tx, "INSERT INTO " + shop.name() + ".item VALUES ('a')");
        dump.execute("LOCK TABLES " + tables);
        return tx.enlist(raw("remote"), new byte[0]);
    }

    private boolean isPrepared() {
        return Jdbi.create(shop.url())
                .withHandle(db -> db.select("XA RECOVER").map((row, context) -> row.getString("data")).stream()
                        .anyMatch(xid -> xid.startsWith(shop.name())));
    }

    private void assertEndsAfterTheDump(TxnState state) {
        dump.execute("UNLOCK TABLES");
        isPoolExhausted.set(false);
        Patiently.await(
                "the transaction has ended",
                MAX_WAIT,
                () -> coordinator.outcome(shop.name()).map(TxnStatus::state).equals(Optional.of(state)));
        assertThat(isPrepared()).isFalse();
        assertThat(shop.items()).hasSize(state.isCommit() ? 1 : 0);
    }

    private void assertOnlyOwnBranchIsRolledBack(Outcome<String> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
        Patiently.await("the branch is rolled back", MAX_WAIT, () -> !isPrepared());
        assertThat(remoteCalls).containsOnly(Operation.TRY);
        assertEndsAfterTheDump(TxnState.ABORTED);
        assertThat(remoteCalls).contains(Operation.CANCEL);
    }

    @Test
    void aRejectedDecision_rollsOwnBranchesBack_alsoAfterItsCallerHasGone() throws Exception {
        assertOnlyOwnBranchIsRolledBack(coordinator
                .begin(shop.name())
                .timeout(Duration.ofSeconds(6))
                .run(tx -> writeAndLock(tx, "coordkit_txn_log READ")));
    }

    @Test
    void onAnExhaustedPool_ownBranchesAreRolledBackToo() throws Exception {
        assertOnlyOwnBranchIsRolledBack(coordinator.begin(shop.name()).run(tx -> {
            isPoolExhausted.set(true);
            return writeAndLock(tx, "coordkit_txn_log READ");
        }));
    }

    @Test
    void afterALostAnswer_nothingIsRolledBackBeforeTheAbortIsStored() throws Exception {
        losesNextDecision.set(true);

        assertThat(coordinator.begin(shop.name()).run(tx -> writeAndLock(tx, "coordkit_txn_log READ")))
                .isInstanceOf(Outcome.Unknown.class);
        Patiently.await("an abort was given up", MAX_WAIT, () -> attempts.get() > ATTEMPTS + 2);

        assertThat(isPrepared()).isTrue();
        assertEndsAfterTheDump(TxnState.ABORTED);
    }

    @Test
    void aTransactionWithALongTimeout_waitsForTheLock() throws Exception {
        Thread unlock = new Thread(() -> {
            Patiently.await("many attempts", MAX_WAIT, () -> attempts.get() > ATTEMPTS + 1);
            dump.execute("UNLOCK TABLES");
        });
        unlock.start();

        Outcome<String> outcome =
                coordinator.begin(shop.name()).timeout(MAX_WAIT).run(tx -> writeAndLock(tx, "coordkit_txn_log READ"));
        unlock.join();

        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertEndsAfterTheDump(TxnState.COMMITTED);
    }
}
