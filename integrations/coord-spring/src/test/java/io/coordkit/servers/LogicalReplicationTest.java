package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.id.sql.SqlRangeTable;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Logical replication copies the rows of a database, but not the positions of its sequences. */
@Tag("soak")
@Tag("one-boot")
class LogicalReplicationTest {
    @Test
    void afterAMove_idsAndMessagesAreRefused_untilThePrintedStatementsHaveRun() throws Exception {
        try (PostgreSqlServer server = PostgreSqlServer.start("--wal_level=logical", "--max_wal_senders=10");
                HikariDataSource from = Sql.pool(server.createDatabase("earlier"));
                HikariDataSource to = Sql.pool(server.createDatabase("later"))) {
            long end = allocate(from, 150);
            send(from, "opened");
            allocate(to, 1);
            send(to, "only for the tables");
            move(server, new JdbcTemplate(from), new JdbcTemplate(to));

            mend(to, catchThrowable(() -> allocate(to, 1)));
            mend(to, catchThrowable(() -> send(to, "too early")));

            assertThat(allocate(to, 1)).isGreaterThan(end);
            send(to, "closed");
            List<String> arrived = new CopyOnWriteArrayList<>();
            try (Outbox outbox = SqlOutbox.builder(to).open()) {
                outbox.deliverTo("ledger", message -> arrived.add(message.read(Codec.text())));
                Patiently.await("both messages arrive", Part.WAIT, () -> arrived.size() >= 2);
            }
            assertThat(arrived).containsExactly("opened", "closed");
        }
    }

    private static void move(PostgreSqlServer server, JdbcTemplate from, JdbcTemplate to) {
        String tables = "id_ticket_tag, id_ticket_1, coordkit_outbox";
        from.execute("CREATE PUBLICATION move FOR TABLE " + tables);
        from.execute("SELECT pg_create_logical_replication_slot('move', 'pgoutput')");
        to.execute("TRUNCATE " + tables + " RESTART IDENTITY");
        String login = server.jdbcUrl("earlier").replaceFirst(".*(user=[^&]*)&(password=[^&]*).*", "$1 $2");
        to.execute("CREATE SUBSCRIPTION move CONNECTION 'host=127.0.0.1 port=" + server.port() + " dbname=earlier "
                + login + "' PUBLICATION move WITH (create_slot = false)");
        Patiently.await(
                "the rows are copied",
                Part.WAIT,
                () -> to.queryForList("SELECT 1 FROM pg_subscription_rel WHERE srsubstate NOT IN ('r', 's')")
                        .isEmpty());
        to.execute("DROP SUBSCRIPTION move");
    }

    private static void mend(DataSource database, Throwable refusal) {
        assertThat(refusal).hasMessageContaining("is behind the table's rows");
        String message = Objects.requireNonNull(refusal.getMessage());
        new JdbcTemplate(database).execute(message.substring(message.indexOf("SELECT setval")));
    }

    /** Returns the end of the last range. */
    private static long allocate(DataSource database, int count) {
        try (RangeAllocator ranges =
                SqlRangeAllocator.using(database, SqlRangeOptions.DEFAULTS.withTable(SqlRangeTable.AUTO_INCREMENT))) {
            long end = 0;
            for (int n = 0; n < count; n++) {
                end = ranges.allocate("order").to();
            }
            return end;
        }
    }

    private static void send(DataSource database, String text) throws SQLException {
        try (Outbox outbox = SqlOutbox.builder(database).open()) {
            outbox.inTransaction(connection -> outbox.send(connection, "ledger", "account-1", Codec.text(), text));
        }
    }
}
