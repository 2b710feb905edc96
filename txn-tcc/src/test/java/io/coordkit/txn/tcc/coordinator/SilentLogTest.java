package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A log whose server hangs blocks no caller and loses no transaction, even if the data source would wait for ever. */
@Timeout(120)
class SilentLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    @Test
    void callersAreAnsweredUnknown_andWhatStandsIsCarriedOutWhenTheLogIsBack() throws Exception {
        Queue<Operation> told = new ConcurrentLinkedQueue<>();
        try (MariaDbServer server = MariaDbServer.start()) {
            MysqlDataSource source = new MysqlDataSource();
            source.setUrl(server.createDatabase("log"));
            try (Tcc tcc = open(TccCoordinator.builder()
                    .log(SqlTxnLog.using(source))
                    .lease(Duration.ofMinutes(1))
                    .logTimeout(TIMEOUT)
                    .participant("stock", call -> CompletableFuture.completedStage(answer(call, told))))) {
                Outcome<String> outcome = tcc.begin("silent").timeout(TIMEOUT).run(tx -> {
                    server.pause();
                    return tx.enlist(raw("stock"), new byte[0]);
                });
                assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
                assertThat(((Outcome.Unknown<String>) outcome).cause())
                        .hasMessageContaining("has not answered within")
                        .isInstanceOf(TxnException.class);
                assertThatThrownBy(() -> tcc.outcome("silent")).isInstanceOf(TxnException.class);
                assertThat(told).as("told before anything is known").isEmpty();

                server.resume();
                awaitFinished(tcc);
                TxnState stands = tcc.outcome("silent").orElseThrow().state();
                assertThat(told).containsOnly(stands.isCommit() ? Operation.CONFIRM : Operation.CANCEL);
            }
        }
    }

    /** Opens a coordinator. Tries again if a slow machine does not answer within the short timeout. */
    private static Tcc open(TccCoordinator.Builder builder) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return builder.open();
            } catch (TxnException e) {
                TooLate.check(end, "the coordinator starts");
            }
        }
    }

    private static BranchReply answer(BranchCall call, Queue<Operation> told) {
        if (call.operation() != Operation.TRY) {
            told.add(call.operation());
        }
        return new BranchReply.Done();
    }

    private static void awaitFinished(Tcc tcc) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (!isFinished(tcc)) {
            TooLate.check(end, "it is finished");
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private static boolean isFinished(Tcc tcc) {
        try {
            return tcc.outcome("silent")
                    .filter(status -> status.state().isFinished())
                    .isPresent();
        } catch (TxnException e) {
            return false;
        }
    }
}
