package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** How a decision is written, and what its caller is told in rare cases. */
class DecisionTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());

    private final TransactionalLog log = openLog();

    @Test
    void ownWrites_runOnTheThreadOfTheCaller() throws Exception {
        CompletableFuture<Thread> writer = new CompletableFuture<>();
        try (Tcc tcc = coordinator(log).open()) {
            tcc.begin("order")
                    .timeout(LONG)
                    .run(tx -> "value", (connection, value) -> writer.complete(Thread.currentThread()));
        }

        assertThat(writer).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void failedOwnWrites_areNoAbort_ifAnotherRunCommitsTheGidFirst() throws Exception {
        InvocationHandler overtaken = (proxy, method, arguments) -> {
            try {
                return method.invoke(log, arguments);
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof TransactionalLog.WorkFailedException) {
                    log.decide((TxnProposal) arguments[0]);
                }
                throw e.getCause();
            }
        };
        try (Tcc tcc = coordinator(proxy(overtaken)).open()) {
            Outcome<String> outcome = tcc.begin("order").timeout(LONG).run(tx -> "value", (connection, value) -> {
                throw new SQLException("duplicate key", "23505");
            });

            assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void otherWorkOfTheSameCoordinator_withTheSameGidAndDeadline_isNotTakenForTheOwnCommit() throws Exception {
        List<TxnBranch> other = List.of(new TxnBranch("1", "payments", Payload.of(new byte[0])));
        InvocationHandler overtaken = (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof TxnProposal own) {
                log.decide(new TxnProposal(own.gid(), own.decision(), own.deadline(), own.coordinator(), other));
            }
            return method.invoke(log, arguments);
        };
        try (Tcc tcc = coordinator(proxy(overtaken)).open()) {
            assertThatThrownBy(() -> tcc.begin("order").timeout(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0])))
                    .hasStackTraceContaining("[payments] instead of [stock]");
        }
    }

    @Test
    void bodyThatEndsLongAfterItsDeadline_stillWaitsForTheLog_andLearnsOfTheAbort() throws Exception {
        try (Tcc tcc = coordinator(log).logTimeout(Duration.ofSeconds(5)).open()) {
            Outcome<String> outcome = tcc.begin("order")
                    .timeout(Duration.ofMillis(100))
                    .run(tx -> {
                        tx.call(STOCK, "book");
                        return new CompletableFuture<String>()
                                .completeOnTimeout("late", 5_200, TimeUnit.MILLISECONDS)
                                .join();
                    });

            assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        }
    }

    private static TxnLog proxy(InvocationHandler calls) {
        return (TxnLog) Proxy.newProxyInstance(
                DecisionTest.class.getClassLoader(), new Class<?>[] {TransactionalLog.class}, calls);
    }

    private static TccCoordinator.Builder coordinator(TxnLog on) {
        return TccCoordinator.builder()
                .log(on)
                .participant("stock", call -> CompletableFuture.completedFuture(new BranchReply.Done()));
    }

    private static TransactionalLog openLog() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return SqlTxnLog.using(database);
    }
}
