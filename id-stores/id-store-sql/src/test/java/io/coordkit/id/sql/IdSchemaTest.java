package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdStores;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Which tables IDs use, and which rights their account needs. */
class IdSchemaTest {
    private final String name = "ids_" + UUID.randomUUID().toString().replace("-", "");
    private final String url = Servers.shared().postgreSql().createDatabase(name);

    private void admin(String statements) {
        Jdbi.create(url).useHandle(db -> db.execute(statements));
    }

    private String account(String suffix) {
        String user = name + suffix;
        admin("CREATE USER " + user + " PASSWORD 'pw'; CREATE SCHEMA AUTHORIZATION " + user);
        return url.replaceFirst("user=[^&]*&password=[^&]*", "user=" + user + "&password=pw");
    }

    @ParameterizedTest
    @EnumSource(SqlRangeTable.class)
    void accountsWithSchemasOfTheirOwn_shareTheIds_ifTheSchemaIsSet(SqlRangeTable table) {
        DataSource red = new UrlDataSource(account("_red"));
        DataSource blue = new UrlDataSource(account("_blue"));
        admin("CREATE SCHEMA \"Our? Ids\"; GRANT ALL ON SCHEMA \"Our? Ids\" TO PUBLIC;"
                + " ALTER DEFAULT PRIVILEGES FOR ROLE " + name + "_red GRANT ALL ON TABLES TO PUBLIC");
        SqlRangeOptions options = SqlRangeOptions.DEFAULTS.withTable(table);

        IdRange first = SqlRangeAllocator.using(red, "Our? Ids", options).allocate("order");
        IdRange second = SqlRangeAllocator.using(blue, "Our? Ids", options).allocate("order");

        assertThat(second.from()).isEqualTo(first.to());
    }

    @Test
    void withoutTheSetting_aTableIsFoundThroughTheWholeSearchPath() {
        IdRange first = SqlRangeAllocator.using(new UrlDataSource(url)).allocate("order");
        admin("GRANT ALL ON id_generator TO PUBLIC");

        assertThat(SqlRangeAllocator.using(new UrlDataSource(account("_own")))
                        .allocate("order")
                        .from())
                .isEqualTo(first.to());
    }

    @Test
    void oneSettingForAllParts_appliesUnlessAPartHasItsOwn() {
        admin("CREATE SCHEMA everything; CREATE SCHEMA special");
        Map<String, String> settings = Map.of(
                "coordkit.schema", "Everything",
                "coordkit.ids.a.type", "snowflake",
                "coordkit.ids.a.worker-store", url,
                "coordkit.ids.a.window", "PT1S",
                "coordkit.ids.b.type", "snowflake",
                "coordkit.ids.b.worker-store", url,
                "coordkit.ids.b.window", "PT1S",
                "coordkit.ids.b.worker-schema", "special");

        Coordkit.open(CoordkitConfig.fromMap(settings)).close();

        List<String> tags = Jdbi.create(url)
                .withHandle(db -> db.select("SELECT 'everything ' || tag FROM everything.coordkit_worker_lease"
                                + " UNION SELECT 'special ' || tag FROM special.coordkit_worker_lease")
                        .mapTo(String.class)
                        .list());
        assertThat(tags).containsExactlyInAnyOrder("everything a", "special b");
    }

    @Test
    void ticketTablesOfAnotherInstallationOnTheSearchPath_areNotUsed() {
        SqlRangeOptions options = SqlRangeOptions.DEFAULTS.withTable(SqlRangeTable.AUTO_INCREMENT);
        admin("CREATE SCHEMA ours");
        RangeAllocator ours = SqlRangeAllocator.using(new UrlDataSource(url + "&currentSchema=ours,public"), options);
        SqlRangeAllocator.using(new UrlDataSource(url), options).allocate("theirs");

        assertThat(ours.allocate("order").from()).isEqualTo(1);
    }

    @Test
    void missingSchema_isNamed() {
        assertThatThrownBy(() -> IdStores.alone().ranges(url, new Settings("", Map.of("schema", "nowhere"))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("Schema 'nowhere' does not exist", "Create the schema");
    }

    @Test
    void urlWithABlank_isOneDatabase() {
        try (RangeAllocator ids = IdStores.alone().ranges(url + "&options=-c statement_timeout=50s", Settings.NONE)) {
            assertThat(ids.allocate("order").from()).isEqualTo(1);
        }
    }

    @Test
    void existingTicketTables_needNoRightToCreate() {
        SqlRangeOptions options = SqlRangeOptions.DEFAULTS.withTable(SqlRangeTable.AUTO_INCREMENT);
        IdRange first = SqlRangeAllocator.using(new UrlDataSource(url), options).allocate("order");
        String restricted = account("_app");
        admin("DROP SCHEMA " + name + "_app; REVOKE CREATE ON SCHEMA public FROM PUBLIC;"
                + " GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO PUBLIC");

        RangeAllocator ids = SqlRangeAllocator.using(new UrlDataSource(restricted), options.withCreateTable(false));

        assertThat(ids.allocate("order").from()).isEqualTo(first.to());
        assertThatThrownBy(() -> ids.allocate("new"))
                .isInstanceOfSatisfying(
                        IdUnavailableException.class,
                        refusal -> assertThat(refusal.kind()).isEqualTo(CoordException.Kind.NOT_CONFIGURED))
                .hasMessageContaining("CREATE TABLE IF NOT EXISTS \"public\".id_ticket_");
    }

    @Test
    void routingDataSource_alwaysLeadsToTheTenantOfTheOpener() {
        String other = Servers.shared().postgreSql().createDatabase(name + "_other");
        SqlRangeAllocator.using(new UrlDataSource(other)).close();
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        RangeAllocator ids = SqlRangeAllocator.using(new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return DriverManager.getConnection(Objects.requireNonNullElse(tenant.get(), url));
            }
        });
        IdRange first = ids.allocate("order");

        tenant.set(other);

        assertThat(ids.allocate("order").from()).isEqualTo(first.to());
    }
}
