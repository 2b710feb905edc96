package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Outbox;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hint names no key, so it starts a sweep from the first one. Behind many blocked keys, that sweep is expensive. */
@Tag("extended")
class HintsBehindBlockedKeysTest extends Deliveries {
    private static final String INSERT =
            "INSERT INTO coordkit_outbox (id, destination, message_key, created_ms, failures, due_ms, body_size, body) ";

    private final String url = Database.POSTGRESQL.create();
    private final HikariDataSource pool = pool(url);
    private final Outbox writer = open(SqlOutbox.builder(pool));
    private final Outbox deliverer = open(SqlOutbox.builder(pool(url)).pollInterval(Duration.ofDays(1)));

    @Test
    void hints_wakeOnlyTheDestinationWithoutBlockedKeys() throws SQLException {
        Database.run(
                pool,
                INSERT + "SELECT n, 'mail', ('k' || n)::bytea, 0, 1, 9e15, 0, '' FROM generate_series(1, 1000) n");
        Database.run(pool, INSERT + "VALUES ('0', 'mail', 'last', 0, 0, 0, 0, '')");
        deliverer.deliverTo("mail", receiver);
        deliverer.deliverTo("sms", receiver);
        awaitArrival("last"); // so the first sweep has passed all blocked keys

        // The listener may not be ready for the first hints.
        for (int i = 0; i < 100 && arrived.stream().filter("b"::equals).count() < 3; i++) {
            send(writer, "mail", "a");
            send(writer, "sms", "b");
            take(Duration.ofMillis(250));
        }

        assertThat(arrived).doesNotContain("a").filteredOn("b"::equals).hasSizeGreaterThanOrEqualTo(3);
    }
}
