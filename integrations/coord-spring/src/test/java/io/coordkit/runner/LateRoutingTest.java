package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DS;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.testkit.server.CoordkitServers;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Code that chooses its database when its transaction has already begun, as routing aspects do. */
@CoordkitServers
@Tag("one-boot")
@Tag("extended")
class LateRoutingTest {
    private final HikariDataSource south = new HikariDataSource();

    @AfterEach
    void close() {
        south.close();
    }

    private Shop shop(Stack stack, Server server, String url) {
        return new Shop(stack, server, url, "", Map.of(), pool -> Tenancy.router(pool, south), any -> {});
    }

    /** With JPA, only the query runs under the route. The write follows at the commit. */
    @ParameterizedTest
    @CsvSource({"PLAIN, MARIADB", "JPA, POSTGRESQL"})
    void routeToAnotherDatabase_commitsNothing_evenIfTheRefusalIsCaught(Stack stack, Server server) {
        south.setJdbcUrl(server.create());
        try (Shop shop = shop(stack, server, server.create())) {
            String other = shop.account();
            for (Place place : Place.values()) {
                new Cell(shop, place)
                        .assertFails(
                                "routes the DataSource to another database",
                                connection -> Tenancy.as("south", () -> shop.change(connection, other)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void routeToAReadOnlyOrTheSameDatabase_staysInTheTransaction(boolean isSame) {
        String url = Server.POSTGRESQL.create();
        south.setJdbcUrl(isSame ? url : Server.POSTGRESQL.create() + "%20-c%20default_transaction_read_only=on");
        try (Shop shop = shop(Stack.JDBC, Server.POSTGRESQL, url)) {
            Cell cell = new Cell(shop, Place.LOCAL_STEP);
            cell.assertCommits(2, connection -> Tenancy.as("south", () -> shop.change(connection, cell.id())));
        }
    }

    @Test
    void routeToAnotherSchema_isRefused() {
        String url = Server.POSTGRESQL.create();
        south.setJdbcUrl(url + "&currentSchema=south");
        try (Shop shop = shop(Stack.JDBC, Server.POSTGRESQL, url)) {
            String other = shop.account();
            new Cell(shop, Place.OWN_WRITES)
                    .assertFails(
                            "routes the DataSource",
                            connection -> Tenancy.as("south", () -> shop.change(connection, other)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void routeToAnotherSchema_worksOnlyWithQualifiedNames(Server server) {
        String url = server.create();
        String schema = "prices_" + UUID.randomUUID().toString().substring(0, 8);
        south.setJdbcUrl(
                server == Server.POSTGRESQL
                        ? url + "&currentSchema=" + schema
                        : url.replaceFirst("/\\w+\\?", "/" + schema + "?"));
        try (Shop shop = shop(Stack.JDBC, server, url)) {
            shop.outside.execute("CREATE SCHEMA " + schema);
            shop.outside.execute("CREATE TABLE " + schema + ".account AS SELECT 1900 AS cents");
            String returns = server == Server.POSTGRESQL ? "() RETURNS INT RETURN " : "() RETURNS INT NO SQL RETURN ";
            shop.outside.execute("CREATE FUNCTION tax" + returns + 19);
            shop.outside.execute("CREATE FUNCTION " + schema + ".tax" + returns + 7);
            shop.outside.execute("CREATE SEQUENCE invoice");
            shop.outside.execute("CREATE SEQUENCE " + schema + ".invoice");
            String next = server == Server.POSTGRESQL ? "SELECT nextval('%s')" : "SELECT NEXT VALUE FOR %s";
            JdbcTemplate jdbc = new JdbcTemplate(shop.source);
            String price = "SELECT cents FROM " + schema + ".account";

            new Cell(shop, Place.LOCAL_STEP)
                    .assertCommits(
                            1,
                            connection -> assertThat(Tenancy.as("south", () -> {
                                        assertThat(jdbc.queryForObject(price, Integer.class))
                                                .isEqualTo(1900);
                                        jdbc.update("UPDATE " + schema + ".account SET cents = 2000");
                                        jdbc.execute("SELECT abs(" + schema + ".tax())");
                                        jdbc.execute(next.formatted(schema + ".invoice"));
                                    }))
                                    .isNull());
            for (String bare : List.of("SELECT * FROM account", "SELECT tax()", next.formatted("invoice"))) {
                new Cell(shop, Place.OWN_WRITES)
                        .assertFails(
                                "routes the DataSource", connection -> Tenancy.as("south", () -> jdbc.execute(bare)));
            }

            assertThat(shop.outside.queryForObject(price, Integer.class)).isEqualTo(2000);
        }
    }

    @Test
    void routeToAReplicaThatGetsTheSameSchemaFromItsPool_staysInTheTransaction() {
        String url = Server.POSTGRESQL.create();
        south.setJdbcUrl(url + "&currentSchema=south");
        south.setConnectionInitSql("SET search_path = public");
        south.setReadOnly(true);
        try (Shop shop = shop(Stack.JDBC, Server.POSTGRESQL, url)) {
            new Cell(shop, Place.LOCAL_STEP)
                    .assertCommits(
                            1,
                            connection -> Tenancy.as("south", () -> shop.execute(connection, "SELECT * FROM account")));
        }
    }

    @DS("eu")
    @Participant(name = "stock")
    static class Stock {
        @OnTry
        void reserve(String order) {}

        @OnConfirm
        void sell(String order) {}

        @OnCancel
        void giveBack(String order) {}
    }

    @ParameterizedTest
    @CsvSource({"eu, false", "us, false", "schema, false", "us, true"})
    void annotatedParticipant_startsOnlyIfItNamesTheDefaultDatabaseOrAReplica(String primary, boolean isReplica) {
        DynamicRoutingDataSource router = new DynamicRoutingDataSource(List.of());
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1";
        south.setJdbcUrl(Server.POSTGRESQL.create());
        south.setReadOnly(true);
        router.addDataSource("eu", isReplica ? south : new DriverManagerDataSource(url));
        router.addDataSource("us", new DriverManagerDataSource(url.replace("mem:", "mem:us")));
        router.addDataSource(
                "schema", new DriverManagerDataSource(url + ";INIT=CREATE SCHEMA IF NOT EXISTS US\\;SET SCHEMA US"));
        router.setPrimary(primary);
        try (var context = SmallApplication.with(Stock.class, "coordkit.tcc.log=app:database")) {
            context.registerBean(DataSource.class, () -> router);
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(router));

            Throwable failure = catchThrowable(context::refresh);

            if (primary.equals("eu") || isReplica) {
                assertThat(failure).isNull();
            } else {
                assertThat(failure).hasMessageContainingAll("Stock.reserve", "@DS(\"eu\")", "transactionManager");
            }
        }
    }
}
