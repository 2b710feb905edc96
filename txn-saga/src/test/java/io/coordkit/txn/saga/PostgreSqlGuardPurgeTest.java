package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlGuardPurgeTest {
    private static final Duration RETENTION = Duration.ofDays(1);

    @Test
    void oldRowsOfARemovedParticipant_areReadOnlyOnce() throws SQLException {
        String url = Servers.shared()
                .postgreSql()
                .createDatabase("purge_" + UUID.randomUUID().toString().replace("-", ""));
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements sql = Statements.on(connection);
            QualifiedTable guard = TableCatalog.of(sql, Optional.empty())
                    .create(sql, SagaGuardTable.NAME, GuardedSagaParticipant.class);
            sql.update(
                    "INSERT INTO coordkit_saga_guard (run_id, step, participant, saga_id, saga_name, state, seen,"
                            + " created_ms, ended_ms) SELECT n, 'add', 'bonus', n, 'order', 1, 1, n, n FROM generate_series(1, 5000) n");
            sql.update("ANALYZE coordkit_saga_guard");
            SagaGuardTable stock = new SagaGuardTable(sql.dialect(), guard, "stock");
            connection.setAutoCommit(false); // the server's counters stay in the session until the transaction ends

            for (int run = 0; run < 3; run++) {
                assertThat(stock.purge(sql, RETENTION)).isZero();
            }

            long read = sql.one(
                    row -> row.getLong(1), "SELECT SUM(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables");
            assertThat(read).isLessThan(5_100);
        }
    }
}
