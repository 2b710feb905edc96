package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlTxnLogTest extends SqlServerTxnLogContract {
    @BeforeAll
    static void start() {
        startOn(Servers.shared().postgreSql());
    }

    /** PostgreSQL cannot store this character, but an error message may contain it. */
    @Test
    void reasonsAndNotesWithANulCharacter_areStored() {
        TxnLog log = openLog();
        String gid = "nul-" + UUID.randomUUID();
        TxnBranch branch = new TxnBranch("1", "stock", Payload.of(new byte[] {0}));
        log.decide(new TxnProposal(
                gid, Decision.abort("bad\0input"), log.now().plusSeconds(600), "gone/1", List.of(branch)));
        log.needAttention(gid, "still\0bad");
        assertThat(log.status(gid))
                .get()
                .extracting(TxnStatus::reason, TxnStatus::note)
                .containsExactly("bad input", "still bad");
        log.finishByHand(gid, "the test is over");
    }
}
