package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outbox's background work neither waits for the application's open transactions, nor disturbs them. */
@Tag("extended")
class OpenTransactionsTest {
    /** Shorter than MariaDB's wait for a locked row. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    Database database() {
        return Database.MARIADB;
    }

    /** A purge that waited for one key would hold others meanwhile, and could deadlock with the transaction. */
    @Test
    void purge_skipsTheKeysThatAreInUse() throws SQLException {
        try (HikariDataSource pool = Database.pool(database().create(), any -> {});
                Connection open = pool.getConnection()) {
            SqlOutbox.builder(pool).open().close();
            Database.run(pool, "INSERT INTO coordkit_outbox_key VALUES (1, 0), (2, 0), (3, 0)");
            open.setAutoCommit(false);
            open.createStatement().execute("SELECT 1 FROM coordkit_outbox_key WHERE key_hash = 2 FOR UPDATE");

            Outbox outbox = SqlOutbox.builder(pool)
                    .inboxRetention(Duration.ofSeconds(1))
                    .open();

            try (outbox) {
                Patiently.await(
                        "the purge",
                        MAX_WAIT,
                        () -> Database.run(pool, "SELECT SUM(key_hash) FROM coordkit_outbox_key") == 2);
            }
        }
    }

    /** The limit that the guide names. InnoDB gives the second user a lock on the gap where the first one's row was. */
    @Test
    void afterARollback_theSecondUserOfANewKey_delaysOtherNewKeysUntilItEnds() throws Exception {
        try (HikariDataSource pool = Database.pool(database().create(), any -> {});
                Outbox outbox = SqlOutbox.builder(pool).open();
                Connection first = pool.getConnection();
                Connection second = pool.getConnection();
                Connection other = pool.getConnection()) {
            for (Connection each : List.of(first, second, other)) {
                each.setAutoCommit(false);
            }
            outbox.send(first, "mail", "new", new byte[0]);
            FutureTask<String> waiting = new FutureTask<>(() -> outbox.send(second, "mail", "new", new byte[0]));
            new Thread(waiting).start();
            String waits = "SELECT COUNT(*) FROM information_schema.processlist WHERE db = DATABASE()"
                    + " AND info LIKE 'INSERT%' AND time >= 1";
            Patiently.await("the wait for the key", MAX_WAIT, () -> Database.run(pool, waits) == 1);
            first.rollback();
            assertThat(waiting).succeedsWithin(MAX_WAIT);

            other.createStatement().execute("SET innodb_lock_wait_timeout = 1");
            outbox.send(other, "mail", null, new byte[0]);
            assertThatThrownBy(() -> outbox.send(other, "mail", "other", new byte[0]))
                    .hasMessageContaining("Lock wait timeout");
            other.rollback();
            second.commit();
            outbox.send(other, "mail", "other", new byte[0]);
            other.commit();
            assertThat(Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox"))
                    .isEqualTo(2);
        }
    }

    @Test
    void poolWithReadUncommitted_delaysNoDelivery_andKeepsItsLevelForTheApplication() throws SQLException {
        try (HikariDataSource pool = Database.pool(
                        database().create(), config -> config.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED"));
                Outbox outbox = SqlOutbox.builder(pool).open();
                Connection open = pool.getConnection()) {
            CompletableFuture<String> first = new CompletableFuture<>();
            open.setAutoCommit(false);
            outbox.send(open, "mail", "import", Codec.text(), "uncommitted");
            int level = outbox.inTransaction(connection -> {
                outbox.send("mail", "order", Codec.text(), "committed");
                return connection.getTransactionIsolation();
            });

            outbox.deliverTo("mail", message -> first.complete(message.read(Codec.text())));

            assertThat(first).succeedsWithin(MAX_WAIT).isEqualTo("committed");
            assertThat(level).isEqualTo(Connection.TRANSACTION_READ_UNCOMMITTED);
        }
    }
}
