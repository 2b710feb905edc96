package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Headers in new tables, and in those that a release has created. */
@Tag("extended")
class StoredHeadersTest extends Deliveries {
    private static final Map<String, String> MAX_HEADERS = Map.of("&", "\0\n".repeat(1_023) + "=");
    private static final List<String> TABLES = List.of("coordkit_outbox", "coordkit_outbox_skipped");

    private final List<Map<String, String>> received = new CopyOnWriteArrayList<>();

    private HikariDataSource withReleasedTables(Database database) throws SQLException {
        HikariDataSource pool = pool(database.create());
        try (Outbox outbox = quick(pool).open()) {
            send(outbox, "mail", "k");
        }
        TABLES.forEach(table -> Database.run(pool, "ALTER TABLE " + table + " DROP COLUMN headers"));
        return pool;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void start_addsTheColumn_andEachMessageKeepsItsHeaders_alsoWhenRepeatedOrSkipped(Database database)
            throws Exception {
        HikariDataSource pool = withReleasedTables(database);
        Outbox outbox = open(quick(pool));
        String skipped = outbox.inTransaction(connection -> {
            outbox.withHeaders(MAX_HEADERS).send(connection, "mail", "k", new byte[5_000]);
            outbox.send("mail", "k", new byte[0]);
            return outbox.withHeaders(Map.of("a", "b c")).send("mail", null, Codec.text(), "");
        });
        assertThat(outbox.admin().skip(skipped, 0, "ann", "wrong")).isTrue();
        outbox.deliverTo("mail", message -> {
            if (message.attempt() == 1) {
                throw new IOException("down");
            }
            received.add(message.headers());
        });

        await("the messages", () -> received.size() == 3);
        assertThat(received).containsExactly(Map.of(), MAX_HEADERS, Map.of());
        assertThat(Database.run(pool, "SELECT COUNT(*) FROM coordkit_outbox_skipped WHERE headers = 'a=b+c'"))
                .isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL", "MARIADB"})
    void withoutTheColumn_onlyHeadersAreRefused_andNoneAreLostWhenAnotherProcessAddsIt(Database database)
            throws Exception {
        HikariDataSource pool = withReleasedTables(database);
        Outbox early;
        try (Connection report = pool.getConnection();
                Statement statement = report.createStatement()) {
            report.setAutoCommit(false);
            statement.execute("SELECT * FROM coordkit_outbox"); // the table cannot be altered meanwhile
            early = open(quick(pool));
        }
        assertThatThrownBy(() -> early.withHeaders(MAX_HEADERS))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("R__coordkit_txn_outbox_003.sql");
        assertThat(early.admin().skip(send(early, "mail", "k"), 0, "ann", "wrong"))
                .isTrue();
        early.deliverTo("mail", message -> received.add(message.headers()));
        await("the old message", () -> early.admin().backlogs().isEmpty());

        if (database == Database.H2) { // its tables are altered only while nothing runs
            early.close();
            Database.run(
                    pool, "RUNSCRIPT FROM 'classpath:io/coordkit/txn/outbox/tables/h2/R__coordkit_txn_outbox_003.sql'");
            open(quick(pool)).deliverTo("mail", message -> received.add(message.headers()));
        }
        Outbox late = open(quick(pool));
        late.inTransaction(connection -> late.withHeaders(MAX_HEADERS).send("mail", "k", new byte[0]));

        await("the new message", () -> received.size() == 2);
        assertThat(received).containsExactly(Map.of(), MAX_HEADERS);
    }

    @Test
    @SuppressWarnings("NullAway")
    void nullAsAMessage_getsAdvice_unlessTheCodecWritesIt() throws Exception {
        Outbox outbox = open(quick(pool(Database.H2.create())));
        List<Outbox.Work<String>> mistakes = List.of(
                connection -> outbox.send(connection, "mail", "k", null),
                connection -> outbox.send(connection, "mail", "k", Codec.bytes(), null),
                connection -> outbox.withHeaders(MAX_HEADERS).send("mail", "k", Codec.text(), null));
        mistakes.forEach(mistake -> assertThatThrownBy(() -> outbox.inTransaction(mistake))
                .hasMessageContainingAll("message must not be null", "tombstone"));

        Codec<String> lenient = Codec.of(any -> new byte[0], bytes -> "");
        String id = outbox.inTransaction(connection -> outbox.send("mail", "k", lenient, null));
        assertThat(outbox.admin().show(id)).isPresent();
    }
}
