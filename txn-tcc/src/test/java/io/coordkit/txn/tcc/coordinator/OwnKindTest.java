package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class OwnKindTest {
    private final JdbcDataSource database = new JdbcDataSource();

    OwnKindTest() {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
    }

    private static void leave(TxnLog log, String gid, String participant, String kind) {
        TxnBranch branch = new TxnBranch("1", participant, Payload.of(new byte[1]));
        log.decide(
                new TxnProposal(gid, Decision.COMMIT, log.now().plus(Duration.ofMinutes(1)), "gone/1", List.of(branch)),
                TxnFacts.NONE.ofKind(kind));
    }

    @Test
    void transactionsOfATwoPhaseCommitOnTheSameLog_areLeftAlone() throws Exception {
        TxnLog log = SqlTxnLog.using(database);
        leave(log, "prepared", "database", "two-phase");
        leave(log, "reserved", "stock", "tcc");
        CompletableFuture<String> confirmed = new CompletableFuture<>();

        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", call -> {
                    confirmed.complete(call.gid());
                    return CompletableFuture.completedFuture(new BranchReply.Done());
                })
                .open()) {
            assertThat(confirmed.get(60, TimeUnit.SECONDS)).isEqualTo("reserved");
            tcc.begin("new").timeout(Duration.ofMinutes(1)).run(tx -> tx.enlist(raw("stock"), new byte[0]));
        }

        assertThat(log.find("prepared").orElseThrow().epoch()).isEqualTo(1);
        assertThat(log.status("prepared").orElseThrow().needsAttention()).isFalse();
        assertThat(log.facts("new").orElseThrow().kind()).isEqualTo("tcc");
    }

    @Test
    void aGidThatAnotherKindHasCommitted_isNotReportedAsCommitted() throws Exception {
        TxnLog log = SqlTxnLog.using(database);
        leave(log, "invoice", "stock", "two-phase");
        leave(log, "of-the-first-release", "stock", "");
        TccBody<String> reserve = tx -> tx.enlist(raw("stock"), new byte[1]);

        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", call -> CompletableFuture.completedFuture(new BranchReply.Done()))
                .open()) {
            assertThat(List.<ThrowingCallable>of(
                            () -> tcc.begin("invoice").run(reserve),
                            () -> tcc.begin("invoice").run(tx -> "only own writes", (connection, value) -> {})))
                    .allSatisfy(run -> assertThatThrownBy(run)
                            .isInstanceOf(ReusedGidException.class)
                            .hasMessageContaining("of the kind 'two-phase'"));
            assertThat(tcc.begin("of-the-first-release").run(reserve)).isInstanceOf(Outcome.Committed.class);
        }
    }
}
