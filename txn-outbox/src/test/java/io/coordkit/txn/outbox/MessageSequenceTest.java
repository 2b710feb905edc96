package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.server.UrlDataSource;
import java.sql.SQLException;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A sequence that would reorder messages is rejected at the start, and the statements in the message correct it. */
@Tag("extended")
class MessageSequenceTest {
    private static final String ALTER = "ALTER TABLE coordkit_outbox ALTER COLUMN seq ";

    private static void send(DataSource database) throws SQLException {
        try (Outbox outbox = SqlOutbox.builder(database).open()) {
            outbox.inTransaction(connection -> outbox.send(connection, "ledger", "account-1", new byte[0]));
        }
    }

    private static void refusedUntilMended(DataSource owner, DataSource user, String change, String fault)
            throws SQLException {
        send(user);
        long newest = Database.run(owner, "SELECT MAX(seq) FROM coordkit_outbox");
        Database.run(owner, ALTER + change);

        Throwable refusal = catchThrowable(() -> SqlOutbox.builder(user).open().close());
        assertThat(refusal).isInstanceOf(ConfigurationException.class).hasMessageContaining(fault);
        String message = Objects.requireNonNull(refusal.getMessage());
        Database.run(owner, message.substring(message.indexOf("run: ") + "run: ".length()));

        send(user);
        assertThat(Database.run(owner, "SELECT COUNT(*) FROM coordkit_outbox WHERE seq > " + newest))
                .isOne();
    }

    @Test
    void owner_readsTheSequence() throws SQLException {
        DataSource postgreSql = new UrlDataSource(Database.POSTGRESQL.create());
        refusedUntilMended(postgreSql, postgreSql, "RESTART", "is behind");
        refusedUntilMended(postgreSql, postgreSql, "SET CACHE 20", "cache");

        DataSource h2 = new UrlDataSource(Database.H2.create());
        refusedUntilMended(h2, h2, "RESTART WITH 1", "is behind");
    }

    @Test
    void accountWithoutRightsOnTheSequence_findsOutByAnInsertThatLeavesNothing() throws SQLException {
        String url = Database.POSTGRESQL.create();
        DataSource owner = new UrlDataSource(url);
        send(owner);
        String name = "app_" + UUID.randomUUID().toString().substring(0, 8);
        Database.run(owner, "CREATE ROLE " + name + " LOGIN PASSWORD 'test'");
        Database.run(owner, "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO " + name);
        DataSource user =
                new UrlDataSource(url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + name + "&password=test"));

        refusedUntilMended(owner, user, "RESTART", "is behind"); // the number is taken
        Database.run(owner, "DELETE FROM coordkit_outbox WHERE seq = 1");
        refusedUntilMended(owner, user, "RESTART", "is behind"); // the number is free

        assertThat(Database.run(owner, "SELECT COUNT(*) FROM coordkit_outbox WHERE destination <> 'ledger'"))
                .isZero();
    }
}
