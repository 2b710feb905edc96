package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** A sequence that could repeat IDs is rejected, and the statements in the message correct it. */
class SequenceChecksTest {
    private static String name() {
        return "sequences_" + UUID.randomUUID().toString().substring(0, 8);
    }

    private static String postgreSql() {
        return Servers.shared().postgreSql().createDatabase(name());
    }

    private static RangeAllocator open(String url, SqlRangeTable table) {
        return SqlRangeAllocator.using(new UrlDataSource(url), SqlRangeOptions.DEFAULTS.withTable(table));
    }

    private static void execute(String url, String sql) {
        Jdbi.create(url).useHandle(handle -> handle.execute(sql));
    }

    private static void mend(String url, RangeAllocator ranges, String tag, String fault) {
        Throwable refusal = catchThrowable(() -> ranges.allocate(tag));
        assertThat(refusal).isInstanceOf(IdUnavailableException.class).hasMessageContaining(fault);
        String message = Objects.requireNonNull(refusal.getMessage());
        execute(url, message.substring(message.indexOf("run: ") + "run: ".length()));
    }

    private static void refusedUntilMended(String url, String change, String fault) {
        long end;
        try (RangeAllocator earlier = open(url, SqlRangeTable.AUTO_INCREMENT)) {
            earlier.allocate("order");
            earlier.allocate("order");
            end = earlier.allocate("order").to();
        }
        execute(url, change);
        try (RangeAllocator later = open(url, SqlRangeTable.AUTO_INCREMENT)) {
            mend(url, later, "order", fault);
            assertThat(later.allocate("order").from()).isGreaterThanOrEqualTo(end);
        }
    }

    @Test
    void faultySequence_onPostgreSql() {
        String url = postgreSql();
        String alter = "ALTER SEQUENCE id_ticket_1_ticket_seq ";
        refusedUntilMended(url, alter + "RESTART", "is behind");
        refusedUntilMended(url, alter + "CACHE 20", "cache");
        refusedUntilMended(url, alter + "INCREMENT BY -1", "downwards");
        refusedUntilMended(url, alter + "MAXVALUE 1000 CYCLE", "starts again at its maximum");
        refusedUntilMended(url, alter + "SET UNLOGGED", "UNLOGGED");
    }

    @Test
    void faultySequence_onH2() {
        String url = Servers.shared().h2().createDatabase(name());
        String alter = "ALTER TABLE id_ticket_1 ALTER COLUMN ticket ";
        refusedUntilMended(url, alter + "RESTART WITH 1", "is behind");
        refusedUntilMended(url, alter + "SET INCREMENT BY -1", "downwards");
        refusedUntilMended(url, alter + "SET MAXVALUE 1000 SET CYCLE", "starts again at its maximum");
    }

    @Test
    void sequenceThatFallsBehindAnOpenAllocator_repeatsNoId() {
        String url = postgreSql();
        try (RangeAllocator ranges = open(url, SqlRangeTable.AUTO_INCREMENT)) {
            ranges.allocate("order");
            ranges.allocate("order");
            long end = ranges.allocate("order").to();
            execute(url, "DELETE FROM id_ticket_1 WHERE ticket < 3; ALTER SEQUENCE id_ticket_1_ticket_seq RESTART");

            mend(url, ranges, "order", "is behind");
            assertThat(ranges.allocate("order").from()).isGreaterThanOrEqualTo(end);
        }
    }

    @Test
    void sequenceOfTheTags_refusesOnlyNewTags() {
        for (SqlRangeTable table : List.of(SqlRangeTable.ID_GENERATOR, SqlRangeTable.AUTO_INCREMENT)) {
            String url = postgreSql();
            try (RangeAllocator ranges = open(url, table)) {
                long end = ranges.allocate("order").to();
                String tags = table == SqlRangeTable.ID_GENERATOR ? "id_generator" : "id_ticket_tag";
                execute(url, "ALTER TABLE " + tags + " ALTER COLUMN id RESTART");

                assertThat(ranges.allocate("order").from()).isEqualTo(end);
                mend(url, ranges, "invoice", "a new tag cannot be inserted");
                assertThat(ranges.allocate("invoice").from()).isOne();
            }
        }
    }

    @Test
    void oldTickets_areDeleted_alsoIfAllAreOdd() {
        String url = Servers.shared().mariaDb().createDatabase(name())
                + "&sessionVariables=auto_increment_increment=2,sql_safe_updates=1";
        try (RangeAllocator ranges = open(url, SqlRangeTable.AUTO_INCREMENT)) {
            for (int n = 0; n < 60; n++) {
                ranges.allocate("order");
            }
        }
        int rows = Jdbi.create(url)
                .withHandle(handle -> handle.select("SELECT COUNT(*) FROM id_ticket_1")
                        .mapTo(Integer.class)
                        .one());
        assertThat(rows).isBetween(1, 20);
    }
}
