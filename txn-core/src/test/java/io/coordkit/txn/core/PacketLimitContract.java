package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The contract of the log on MySQL and MariaDB, which limit the size of a statement. */
abstract class PacketLimitContract extends SqlServerTxnLogContract {
    private static final Duration LONG = Duration.ofMinutes(10);

    /** Connector/J writes a zero byte as two, so it can reject a decision that seemed small enough. */
    @Test
    void aDecisionThatOnlyTheDriverFindsTooLarge_becomesAnAbort() throws Exception {
        long packet;
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT @@max_allowed_packet")) {
            rows.next();
            packet = rows.getLong(1);
        }
        Payload zeros = Payload.of(new byte[Payload.MAX_BYTES]);
        List<TxnBranch> branches = IntStream.rangeClosed(0, Math.toIntExact(packet / 2 / Payload.MAX_BYTES))
                .mapToObj(i -> new TxnBranch("b" + i, "stock", zeros))
                .toList();
        TxnLog log = openLog();
        assertThat(log.tooLarge(branches)).isEmpty();

        String gid = "large-" + UUID.randomUUID();
        TxnProposal commit = new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), "gone/1", branches);
        TxnRecord standing = log.decide(commit);

        assertThat(standing.state()).isEqualTo(TxnState.ABORTED);
        assertThat(standing.reason()).contains("max_allowed_packet");
        assertThat(log.decide(commit.aborting("again"))).isEqualTo(standing);
        assertThat(log.facts(gid).orElseThrow().abortCode()).isEqualTo(AbortCode.TOO_LARGE);
    }
}
