package io.coordkit.txn.tcc.coordinator;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Transactions of a dead coordinator are completed, also if its log fails. */
class TakeoverTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final BranchEndpoint WILLING = call -> CompletableFuture.completedStage(new BranchReply.Done());

    private final JdbcDataSource database = new JdbcDataSource();
    private final TxnLog log;

    TakeoverTest() {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        log = SqlTxnLog.using(database);
    }

    private void leave(String gid, Decision decision) {
        List<TxnBranch> branches = List.of(new TxnBranch("1", "stock", Payload.of(new byte[0])));
        log.decide(new TxnProposal(gid, decision, log.now().plus(LONG), "gone/1", branches));
    }

    /** The log, but one of its methods answers what the supplier says, unless that is null. */
    private TxnLog logWith(String changed, Supplier<@Nullable Object> answer) {
        return (TxnLog) Proxy.newProxyInstance(
                TxnLog.class.getClassLoader(), new Class<?>[] {TxnLog.class}, (proxy, method, arguments) -> {
                    Object other = method.getName().equals(changed) ? answer.get() : null;
                    try {
                        return other == null ? method.invoke(log, arguments) : other;
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
    }

    @Test
    void takeover_goesOn_whenTheLogWasSilentOnce_besideTheUnreadable() throws Exception {
        leave("unreadable", Decision.COMMIT);
        Jdbi.create(database).useHandle(handle -> handle.execute("UPDATE coordkit_txn_log SET format = 9"));
        AtomicBoolean silent = new AtomicBoolean();
        try (Tcc tcc = TccCoordinator.builder()
                .log(logWith("claim", () -> {
                    if (silent.compareAndSet(true, false)) {
                        throw new TxnException("The log is silent", null);
                    }
                    return null;
                }))
                .lease(Duration.ofMillis(300))
                .participant("stock", WILLING)
                .open()) {
            silent.set(true);
            Patiently.await("it is silent", LONG, () -> !silent.get());
            leave("left", Decision.COMMIT);
            Patiently.await(
                    "what is readable is finished",
                    LONG,
                    () -> tcc.outcome("left").orElseThrow().state().isFinished());
        }
    }

    @Test
    void takeover_doesNotWait_untilAllOldTransactionsAreDeleted() throws Exception {
        AtomicBoolean deleting = new AtomicBoolean();
        try (Tcc tcc = TccCoordinator.builder()
                .log(logWith("purge", () -> {
                    deleting.set(true);
                    return 1_000; // more are left
                }))
                .lease(Duration.ofMillis(300))
                .participant("stock", WILLING)
                .open()) {
            Patiently.await("it deletes old transactions", LONG, deleting::get);
            leave("left", Decision.COMMIT);
            Patiently.await(
                    "it is finished",
                    LONG,
                    () -> tcc.outcome("left").orElseThrow().state().isFinished());
        }
    }
}
