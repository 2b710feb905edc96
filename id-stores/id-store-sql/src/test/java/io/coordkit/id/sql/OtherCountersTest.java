package io.coordkit.id.sql;

import static io.coordkit.id.sql.SqlRangeTable.AUTO_INCREMENT;
import static io.coordkit.id.sql.SqlRangeTable.ID_GENERATOR;
import static io.coordkit.id.sql.SqlRangeTable.LEAF_ALLOC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A counter continues above those that the tag has in other ID tables. */
@CoordkitServers
class OtherCountersTest {
    private final HikariDataSource pool = new HikariDataSource();

    @AfterEach
    void closePool() {
        pool.close();
    }

    private static String create(String server) {
        String name = "others_" + UUID.randomUUID().toString().replace("-", "");
        return switch (server) {
            case "mariadb" -> Servers.shared().mariaDb().createDatabase(name);
            case "mysql" -> Servers.shared().mySql().createDatabase(name);
            case "postgresql" -> Servers.shared().postgreSql().createDatabase(name);
            default -> "jdbc:h2:mem:" + name + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1";
        };
    }

    private RangeAllocator open(SqlRangeTable table, int step) {
        return SqlRangeAllocator.using(
                pool, SqlRangeOptions.DEFAULTS.withTable(table).withStep(step));
    }

    private IdRange allocate(SqlRangeTable table, int step, String tag) {
        try (RangeAllocator allocator = open(table, step)) {
            return allocator.allocate(tag);
        }
    }

    private void execute(String sql) {
        Jdbi.create(pool).useHandle(db -> db.execute(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "mariadb", "postgresql"})
    void eachKindOfTable_continuesEachOther(String server) {
        pool.setJdbcUrl(create(server));
        for (SqlRangeTable old : SqlRangeTable.values()) {
            for (SqlRangeTable next : SqlRangeTable.values()) {
                String tag = old + " to " + next;
                assertThat(allocate(old, 9_500, tag).from()).as(tag).isOne();
                assertThat(allocate(next, 1_000, tag).from())
                        .as(tag)
                        .isEqualTo(next == AUTO_INCREMENT && old != next ? 10_001 : 9_501);
                IdRange ahead = allocate(next, 1_000, tag);
                assertThat(allocate(old, 9_500, tag).from())
                        .as("%s, and back", tag)
                        .isEqualTo(old == AUTO_INCREMENT && old != next ? 19_001 : ahead.to());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "postgresql"})
    void threadsThatRaiseATicketTableTogether_allContinueAbove(String server) {
        pool.setJdbcUrl(create(server));
        List<String> tags = IntStream.range(0, 15).mapToObj(i -> "tag" + i).toList();
        try (RangeAllocator tickets = open(AUTO_INCREMENT, 10);
                RangeAllocator ahead = open(ID_GENERATOR, 50)) {
            for (String tag : tags) {
                tickets.allocate(tag);
                ahead.allocate(tag);
            }
        }

        try (RangeAllocator tickets = open(AUTO_INCREMENT, 10);
                ExecutorService threads = Executors.newFixedThreadPool(6)) {
            for (String tag : tags) {
                List<CompletableFuture<Long>> starts = Stream.generate(() -> CompletableFuture.supplyAsync(
                                () -> tickets.allocate(tag).from(), threads))
                        .limit(6)
                        .toList();

                assertThat(starts.stream().map(CompletableFuture::join))
                        .doesNotHaveDuplicates()
                        .allMatch(from -> from > 60);
            }
        }
    }

    @Test
    @Tag("conformance")
    void ticketsOnMySql_areRaisedTogetherToo() {
        threadsThatRaiseATicketTableTogether_allContinueAbove("mysql");
    }

    @Test
    @Tag("conformance")
    void onMySql_too() {
        eachKindOfTable_continuesEachOther("mysql");
    }

    @Test
    void aTableThatIsAddedWhileTheAllocatorRuns_counts() {
        pool.setJdbcUrl(create("h2"));
        try (RangeAllocator running = open(ID_GENERATOR, 10)) {
            running.allocate("order");
            allocate(LEAF_ALLOC, 500, "coupon");

            assertThat(running.allocate("coupon").from()).isEqualTo(501);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "mariadb, AUTO_INCREMENT, 501",
        "postgresql, GENERATED BY DEFAULT AS IDENTITY (START WITH 3), 511",
        "h2, GENERATED BY DEFAULT AS IDENTITY, 501",
        "h2, GENERATED ALWAYS AS IDENTITY (START WITH 70), 691"
    })
    void anEmptyTableOfTheAdministrator_continuesAbove(String server, String numbering, long atMost) {
        prepareEmptyTickets(server, numbering);

        assertThat(allocate(AUTO_INCREMENT, 10, "order").from()).isBetween(501L, atMost);
    }

    @Test
    void aTicketTableThatCannotBeRaised_isRejectedWithItsRemedy() {
        prepareEmptyTickets("postgresql", "GENERATED ALWAYS AS IDENTITY");
        open(AUTO_INCREMENT, 10).close();
        String role = "r" + UUID.randomUUID().toString().replace("-", "");
        execute("CREATE ROLE " + role + "; GRANT ALL ON ALL TABLES IN SCHEMA public TO " + role);

        try (HikariDataSource limited = new HikariDataSource()) {
            limited.setJdbcUrl(pool.getJdbcUrl() + "&options=-c%20role=" + role);
            try (RangeAllocator tickets = SqlRangeAllocator.using(
                    limited, SqlRangeOptions.DEFAULTS.withTable(AUTO_INCREMENT).withStep(10))) {
                assertThatThrownBy(() -> tickets.allocate("order"))
                        .hasMessageContainingAll("id_ticket_1", "restart its column ticket at 51");
            }
        }
        execute("ALTER TABLE id_ticket_1 ALTER ticket RESTART WITH 51");
        assertThat(allocate(AUTO_INCREMENT, 10, "order").from()).isEqualTo(501);
    }

    @Test
    void withoutAChosenTable_aTagWithOnlyLeafsRow_usesThatRow() {
        pool.setJdbcUrl(create("h2"));
        allocate(LEAF_ALLOC, 500, "order");
        try (RangeAllocator unset = SqlRangeAllocator.using(pool)) {
            assertThat(unset.allocate("order")).isEqualTo(new IdRange(501, 1_001));
            assertThat(allocate(LEAF_ALLOC, 500, "order")).isEqualTo(new IdRange(1_001, 1_501));
            assertThat(unset.allocate("order")).isEqualTo(new IdRange(1_501, 2_001));
            assertThat(unset.giveBack("order", new IdRange(1_601, 2_001))).isTrue();
            assertThat(unset.allocate("coupon")).isEqualTo(new IdRange(1, 1_001));

            assertThat(allocate(ID_GENERATOR, 10, "order")).isEqualTo(new IdRange(1_601, 1_611));
            assertThat(unset.allocate("order")).as("follows the other process").isEqualTo(new IdRange(1_611, 1_621));
        }
    }

    @Test
    void leafsRowWithoutThePrivilegeToUpdate_isRejected() {
        pool.setJdbcUrl(create("postgresql"));
        allocate(ID_GENERATOR, 10, "other");
        allocate(LEAF_ALLOC, 10, "order");
        String role = "r" + UUID.randomUUID().toString().replace("-", "");
        execute("CREATE ROLE " + role + "; GRANT ALL ON id_generator TO " + role + "; GRANT SELECT ON leaf_alloc TO "
                + role);
        try (HikariDataSource limited = new HikariDataSource()) {
            limited.setJdbcUrl(pool.getJdbcUrl() + "&options=-c%20role=" + role);
            try (RangeAllocator unset = SqlRangeAllocator.using(limited)) {
                assertThatThrownBy(() -> unset.allocate("order"))
                        .hasMessageContainingAll("Grant UPDATE", "coordkit.ids.order.table=id-generator");
                assertThat(unset.allocate("coupon").from()).isOne();
            }
        }
    }

    @Test
    void aDatabaseThatWasDownAtFirstUse_bindsTheOthersOnceItAnswers() {
        String url = create("h2");
        pool.setJdbcUrl(url);
        allocate(LEAF_ALLOC, 9_500, "order");
        JdbcDataSource late = new JdbcDataSource();
        late.setURL(create("h2") + ";IFEXISTS=TRUE");
        AtomicLong nanos = new AtomicLong();
        try (RangeAllocator group = new SqlRangeGroup(2, SqlRangeOptions.DEFAULTS, nanos::get)
                .add(1, create("h2"), new Properties())
                .add(2, late)) {
            group.allocate("order");
            late.setURL(url);
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());

            assertThat(List.of(
                            group.allocate("order").from(),
                            group.allocate("order").from()))
                    .containsExactly(11_001L, 10_001L);
        }
    }

    @Test
    void aStartThatTheColumnCannotHold_isRejectedWithItsRemedy() {
        pool.setJdbcUrl(create("h2"));
        allocate(LEAF_ALLOC, 10, "order");
        execute("UPDATE leaf_alloc SET max_id = 5000000001");
        execute("CREATE TABLE id_generator (biz_type VARCHAR(9), max_id INT, step INT, version INT)");
        try (RangeAllocator running = open(ID_GENERATOR, 10)) {
            String message = assertThatThrownBy(() -> running.allocate("order"))
                    .hasMessageContaining("must start above 5000000000")
                    .actual()
                    .toString();
            execute(message.substring(message.indexOf("ALTER TABLE")));

            assertThat(running.allocate("order").from()).isEqualTo(5_000_000_001L);
        }
    }

    private void prepareEmptyTickets(String server, String numbering) {
        pool.setJdbcUrl(create(server));
        allocate(ID_GENERATOR, 500, "order");
        execute("CREATE TABLE id_ticket_1 (ticket BIGINT " + numbering + " PRIMARY KEY)");
    }

    @Test
    void aForeignTableWithSuchAName_isIgnored() {
        pool.setJdbcUrl(create("h2"));
        execute("CREATE TABLE id_generator (gen_name VARCHAR(9), gen_value BIGINT)");

        assertThat(allocate(LEAF_ALLOC, 10, "order").from()).isOne();
    }

    @Test
    void aTableWithoutThePrivilegeToRead_stopsNoSequence() {
        pool.setJdbcUrl(create("postgresql"));
        allocate(ID_GENERATOR, 10, "other");
        allocate(LEAF_ALLOC, 10, "other");
        String role = "r" + UUID.randomUUID().toString().replace("-", "");
        execute("CREATE ROLE " + role + "; GRANT ALL ON id_generator TO " + role);

        String url = pool.getJdbcUrl() + "&options=-c%20role=" + role;
        try (RangeAllocator limited = SqlRangeAllocator.connect(url, new Properties(), SqlRangeOptions.DEFAULTS)) {
            assertThat(limited.allocate("order").from()).isOne();
        }
    }

    @Test
    void severalDatabases_allStartAboveTheOldTableOfOne() {
        pool.setJdbcUrl(create("h2"));
        allocate(LEAF_ALLOC, 9_500, "order");
        try (RangeAllocator group = SqlRangeGroup.of(4, SqlRangeOptions.DEFAULTS)
                .add(1, create("h2"), new Properties())
                .add(3, pool)) {
            List<Long> firsts = Stream.generate(() -> group.allocate("order").from())
                    .limit(2)
                    .toList();

            assertThat(firsts).containsExactly(12_001L, 10_001L);
        }
    }
}
