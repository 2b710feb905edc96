package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.ThreePhaseRows.State;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class ThreePhaseRowsTest {
    private static final BranchName BRANCH = new BranchName("gid", "1");
    private static final Duration DAY = Duration.ofDays(1);

    /** Scans list rows first, and delete them later. */
    @Test
    void aLateDeletion_keepsTheRowOfTheNextRun() throws SQLException {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        OpenDatabase database = OpenDatabase.open(XaDatabase.of("shop", source), "participant");
        try {
            ThreePhaseRows rows = ThreePhaseRows.open(database);
            TxnOrigin origin = new TxnOrigin("home", "first/1", 1, Instant.now());
            rows.begin(BRANCH, origin);
            rows.decide(BRANCH, false);
            rows.delete(BRANCH);
            assertThat(rows.find(BRANCH)).as("after the end of the first run").isEmpty();
            rows.begin(BRANCH, origin);
            rows.delete(BRANCH);
            rows.deleteUnchangedSince(BRANCH, DAY);
            assertThat(rows.find(BRANCH)).as("of the second run").hasValue(State.CAN_COMMIT);
            rows.deleteUnchangedSince(BRANCH, DAY.negated());
            assertThat(rows.find(BRANCH)).as("a day later").isEmpty();
        } finally {
            database.close();
        }
    }
}
