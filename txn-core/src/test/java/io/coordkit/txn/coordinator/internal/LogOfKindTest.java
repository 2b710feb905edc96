package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Payload;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class LogOfKindTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    /** As release 1 stored it. */
    private static final String XA_ID = "1:mxylhnf5:2:1:um5w orders xa/mxylhfkb";

    private final TxnLog log = log();

    private static TxnLog log() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return SqlTxnLog.using(database);
    }

    private static TxnLog of(TxnLog log, String kind, String... participants) {
        return LogOfKind.of(log, kind, Set.of(participants));
    }

    private TxnProposal commit(String gid, String participant, String payload) {
        Payload bytes = Payload.of(payload.getBytes(StandardCharsets.US_ASCII));
        TxnBranch branch = new TxnBranch("1", participant, bytes);
        return new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), "gone/1", List.of(branch));
    }

    private static List<String> claimed(TxnLog log) {
        String coordinator = log.join("c" + UUID.randomUUID(), LONG).coordinator();
        return log.claim(coordinator, 10).stream().map(TxnRecord::gid).toList();
    }

    @Test
    void eachKindIsTakenOverByItsOwnCoordinators_whatTheirParticipantsAreNamed() {
        of(log, "tcc").decide(commit("reserved", "stock", ""));
        ((TransactionalLog) of(log, "two-phase")).decide(commit("prepared", "stock", XA_ID), connection -> {});

        assertThat(claimed(of(log, "", "stock"))).isEmpty();
        assertThat(claimed(of(log, "two-phase", "stock"))).containsExactly("prepared");
        assertThat(claimed(of(log, "tcc"))).as("also without its participant").containsExactly("reserved");
    }

    @Test
    void aTransactionWithoutAKind_isTakenOverByWhoeverCanCarryItOut() {
        log.decide(commit("prepared", "stock", XA_ID));
        log.decide(commit("reserved", "stock", "10 pieces"));
        log.decide(commit("unknown", "billing", ""));

        assertThat(claimed(of(log, "tcc", "stock"))).containsExactly("reserved");
        assertThat(claimed(of(log, "two-phase"))).containsExactly("prepared");
        assertThat(claimed(of(log, "", "billing"))).containsExactly("unknown");
    }

    @Test
    void aTransactionOfAnotherKind_isNotRetried() {
        of(log, "two-phase").decide(commit("prepared", "stock", XA_ID));
        log.needAttention("prepared", "silent");

        assertThatThrownBy(() -> of(log, "tcc").retry("prepared", "tcc/1"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("prepared", "two-phase");
        assertThat(log.status("prepared").orElseThrow().needsAttention()).isTrue();
        assertThat(of(log, "two-phase").retry("prepared", "xa/1")).isPresent();
    }

    @Test
    void factsOfTheCoordinator_areKeptBesideTheKind() {
        TxnFacts facts = TxnFacts.NONE.tracedBy("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        of(log, "tcc").decide(commit("gid", "stock", ""), facts);
        assertThat(log.facts("gid")).hasValue(facts.ofKind("tcc"));
    }
}
