package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.product.fixtures.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a start does with a later script. The second script of this package adds a column, an index and a table. */
@Tag("extended")
class TableChangesTest {
    private static final String SCRIPT = "R__coordkit_coordkit_compatibility_002.sql";

    private static DataSource withOldTable(Database kind) throws SQLException {
        DataSource database = kind.create();
        Database.execute(database, "CREATE TABLE parcel (id INT PRIMARY KEY)");
        return database;
    }

    private static TableState open(DataSource database, String table) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return open(connection, table);
        }
    }

    private static TableState open(Connection connection, String table) throws SQLException {
        Statements sql = Statements.on(connection);
        return TableCatalog.of(sql, Optional.empty()).open(sql, table, TableChangesTest.class);
    }

    private static void assertComplete(DataSource database) throws SQLException {
        TableState parcels = open(database, "parcel");
        parcels.require("Weighing", "weight");
        assertThat(parcels.remedy()).isEmpty();
        open(database, "parcel_label").require("Labelling");
    }

    private static void runSqlOf(TableState table, DataSource database) throws SQLException {
        for (String statement :
                table.remedy().orElseThrow().replaceFirst(".*: ", "").split("; ", -1)) {
            Database.execute(database, statement);
        }
    }

    @ParameterizedTest
    @EnumSource
    void newTable_isCreatedWithAllChanges(Database kind) throws SQLException {
        assertComplete(kind.create());
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "POSTGRESQL"})
    void emptyTable_getsTheColumnAndTheIndex(Database kind) throws SQLException {
        assertComplete(withOldTable(kind));
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "POSTGRESQL"})
    void filledTable_getsTheColumn_butTheIndexOnlyFromItsScript(Database kind, @TempDir Path own) throws Exception {
        DataSource database = withOldTable(kind);
        Database.execute(database, "INSERT INTO parcel VALUES (1)");

        TableState parcels = open(database, "parcel");

        assertThat(parcels.has("weight")).isTrue();
        assertThat(parcels.remedy().orElseThrow()).contains(SCRIPT).endsWith("ix_parcel_weight ON parcel (weight)");
        MigrationTool.FLYWAY.migrate(kind, database, own, List.of("compatibility"));
        assertComplete(database);
    }

    @Test
    void onH2_noTableIsAltered_andTheFeatureIsRefusedWithTheScript() throws SQLException {
        DataSource database = withOldTable(Database.H2);

        TableState parcels = open(database, "parcel");

        assertThatThrownBy(() -> parcels.require("Weighing", "weight"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("Weighing", "io/coordkit/compatibility/tables/h2/" + SCRIPT, "back it up");
        runSqlOf(parcels, database);
        assertComplete(database);
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "POSTGRESQL"})
    void tableInUse_staysUsable_andTheNextStartChangesIt(Database kind) throws SQLException {
        DataSource database = withOldTable(kind);
        try (Connection other = database.getConnection()) {
            other.setAutoCommit(false);
            Statements.on(other).execute("SELECT * FROM parcel");

            TableState parcels = open(database, "parcel");

            assertThat(parcels.isUsable()).isTrue();
            assertThat(parcels.lack("weight").orElseThrow()).contains("timeout", SCRIPT);
        }
        assertComplete(database);
    }

    @Test
    void accountWithoutRights_starts_andNewFeaturesAreRefusedWithTheScript() throws SQLException {
        DataSource database = withOldTable(Database.POSTGRESQL);
        String user = "clerk_" + Long.toHexString(System.nanoTime());
        Database.execute(database, "CREATE USER " + user + " PASSWORD 'test'");
        Database.execute(database, "GRANT SELECT, INSERT, UPDATE, DELETE ON parcel TO " + user);
        Database.execute(database, "REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        try (Connection limited = database.getConnection(user, "test")) {
            assertThat(open(limited, "parcel").lack("weight").orElseThrow()).contains(SCRIPT);
            TableState missing = open(limited, "parcel_label");
            assertThatThrownBy(() -> missing.require("Labelling"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("Labelling", SCRIPT);

            assertComplete(database);
            assertThat(open(limited, "parcel_label").lack().orElseThrow()).contains("Grant");
        }
    }
}
