package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.internal.sql.PartScripts;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.twophase.XaParticipant;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Flyway and Liquibase make the same tables as a start, from the scripts on the class path. */
@Tag("slow")
@Tag("platform")
class MigrationToolsTest {
    private static final Map<String, Class<?>> PARTS = new TreeMap<>(Map.of(
            "lock/sql", SqlLocks.class,
            "id/sql", SqlRangeAllocator.class,
            "txn/core", SqlTxnLog.class,
            "txn/tcc", GuardedParticipant.class,
            "txn/twophase", XaParticipant.class,
            "txn/saga", SqlSagas.class,
            "txn/outbox", SqlOutbox.class));
    private static final List<String> ALL = List.copyOf(PARTS.keySet());

    private final Path own;

    MigrationToolsTest(@TempDir Path folder) throws Exception {
        own = Files.createDirectory(folder.resolve("own"));
        Files.writeString(own.resolve("V1__first.sql"), "CREATE TABLE own_first (id INT)");
    }

    /** What the catalog and the rows say about a table. */
    private record Table(Map<String, String> columns, Set<String> indexes, boolean hasOriginMark, long rows) {}

    static Stream<Arguments> toolsAndDatabases() {
        return Stream.of(MigrationTool.values())
                .flatMap(tool -> Stream.of(Database.values()).map(kind -> Arguments.of(tool, kind)));
    }

    @ParameterizedTest
    @MethodSource("toolsAndDatabases")
    void newDatabase_getsOnlyTheListedParts_andOthersLater(MigrationTool tool, Database kind) throws Exception {
        DataSource database = kind.create();
        tool.migrate(kind, database, own, List.of("lock/sql"));
        assertThat(tables(database)).containsOnlyKeys("coordkit_lock");

        Files.writeString(own.resolve("V2__second.sql"), "CREATE TABLE own_second (id INT)");
        tool.migrate(kind, database, own, ALL);
        tool.migrate(kind, database, own, List.of("txn/saga")); // a component can also be removed

        Database.execute(database, "INSERT INTO own_second SELECT id FROM own_first");
        Map<String, Table> tables = tables(database);
        assertThat(tables).isEqualTo(tables(started(kind.create())));
        assertThat(tables.keySet())
                .filteredOn(name -> Objects.requireNonNull(tables.get(name)).hasOriginMark())
                .containsExactly("coordkit_outbox", "coordkit_saga", "coordkit_tcc_outside");
    }

    @ParameterizedTest
    @MethodSource("toolsAndDatabases")
    void databaseOfEachRelease_getsAllChanges_andKeepsItsRows(MigrationTool tool, Database kind) throws Exception {
        Map<String, Table> fresh = tables(started(kind.create()));
        List<Path> dumps = Released.ALL.stream()
                .flatMap(release ->
                        Stream.of(".sql", "-backlogs.sql").map(end -> Released.data(release, kind.prefix() + end)))
                .filter(Files::exists)
                .toList();
        assertThat(dumps).contains(Released.data(Released.LAST, kind.prefix() + "-backlogs.sql"));
        // The tools run the same scripts, so they divide the dumps between them.
        for (Path dump : TestSize.everyNth(MigrationTool.values().length, tool, dumps)) {
            DataSource database = SqlDump.load(kind, dump);
            Map<String, Table> expected = new TreeMap<>(fresh);
            tables(database)
                    .forEach((name, old) -> expected.computeIfPresent(
                            name,
                            (same, table) ->
                                    new Table(table.columns(), table.indexes(), old.hasOriginMark(), old.rows())));

            tool.migrate(kind, database, own, ALL);

            assertThat(tables(database)).as("%s", dump).isEqualTo(expected);
            assertThat(tables(started(database))).as("%s after a start", dump).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("toolsAndDatabases")
    void columnsThatAStartHasAdded_areSkipped_andOldTransactionsComplete(MigrationTool tool, Database kind)
            throws Exception {
        DataSource database = started(SqlDump.load(kind, Released.data(2, kind.prefix() + ".sql")));

        tool.migrate(kind, database, own, ALL);

        assertThat(Shop.finish(SqlTxnLog.using(database), database))
                .endsWith("reserved 0, sold " + Shop.SOLD + ", unfinished []");
    }

    /** The stored databases have no participant of two-phase commit. */
    @ParameterizedTest
    @MethodSource("toolsAndDatabases")
    void olderTablesOfXaParticipants_getTheirColumns(MigrationTool tool, Database kind) throws Exception {
        DataSource database = started(kind.create());
        Map<String, Table> complete = tables(database);
        Database.execute(database, "ALTER TABLE coordkit_xa_guard DROP COLUMN qualifier");
        Database.execute(database, "ALTER TABLE coordkit_xa_three_phase DROP COLUMN sent_name");

        tool.migrate(kind, database, own, List.of("txn/twophase"));

        assertThat(tables(database)).isEqualTo(complete);
    }

    @Test
    void flywayOnMariaDb_limitsItsWaitForLocks() throws Exception {
        scriptBehindAnOpenTransaction_givesUp_andSucceedsLater(MigrationTool.FLYWAY, Database.MARIADB);
    }

    @Tag("variant")
    @ParameterizedTest
    @CsvSource({"LIQUIBASE, MARIADB", "FLYWAY, POSTGRESQL", "LIQUIBASE, POSTGRESQL"})
    void scriptBehindAnOpenTransaction_givesUp_andSucceedsLater(MigrationTool tool, Database kind) throws Exception {
        DataSource database = started(kind.create());
        Database.execute(database, "ALTER TABLE coordkit_outbox DROP COLUMN headers");
        if (database instanceof MysqlDataSource mySql) {
            mySql.setURL(mySql.getURL() + "&" + parametersInTheManual(tool));
        }
        List<String> outbox = List.of("txn/outbox");
        FutureTask<Boolean> migration = new FutureTask<>(() -> {
            tool.migrate(kind, database, own, outbox);
            return true;
        });
        try (Connection longImport = database.getConnection()) {
            longImport.setAutoCommit(false);
            Statements.on(longImport).execute("DELETE FROM coordkit_outbox");
            new Thread(migration).start();

            assertThat(migration)
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("timeout");
        }
        tool.repair(kind, database, own, outbox);
        tool.migrate(kind, database, own, outbox);
        Database.execute(database, "UPDATE coordkit_outbox SET headers = NULL");
    }

    private static String parametersInTheManual(MigrationTool tool) throws IOException {
        return Files.readAllLines(Path.of("../docs/production/tables.md")).stream()
                .filter(line -> line.startsWith("spring." + tool.name().toLowerCase(Locale.ROOT) + ".url="))
                .map(line -> line.substring(line.indexOf('?') + 1))
                .findFirst()
                .orElseThrow();
    }

    /** The tools store checksums. So even a new comment would fail the migration of an application. */
    @Test
    void publishedScripts_keepTheirPathsAndBytes() throws Exception {
        assertThat(Files.readAllLines(Path.of("released/scripts.sha256")))
                .isNotEmpty()
                .allSatisfy(line -> {
                    try (InputStream script =
                            getClass().getResourceAsStream(line.replaceFirst(".*/src/main/resources", ""))) {
                        assertThat(script).isNotNull();
                        assertThat(line)
                                .startsWith(Payload.of(script.readAllBytes()).sha256());
                    }
                });
    }

    /** Does what the starts of all components do. */
    private static DataSource started(DataSource database) throws SQLException {
        forEachTable(
                database,
                (sql, catalog, name, owner) ->
                        assertThat(catalog.open(sql, name, owner).lack()).isEmpty());
        return database;
    }

    private static Map<String, Table> tables(DataSource database) throws SQLException {
        Map<String, Table> tables = new TreeMap<>();
        forEachTable(database, (sql, catalog, name, owner) -> {
            QualifiedTable table = catalog.find(sql, name);
            TableState state = TableState.read(sql, table, owner);
            if (state.isUsable()) {
                Map<String, String> columns = new TreeMap<>(sql.dialect().columns(sql, table));
                columns.remove("origin_mark");
                Set<String> indexes = new TreeSet<>(sql.dialect().indexes(sql, table));
                indexes.removeIf(index -> !index.matches("(?i)ix_.*")); // H2 numbers the indexes of keys
                long rows = sql.one(row -> row.getLong(1), "SELECT COUNT(*) FROM " + table);
                tables.put(name, new Table(columns, indexes, state.hasOriginMark(), rows));
            }
        });
        return tables;
    }

    private interface Visit {
        void run(Statements sql, TableCatalog catalog, String name, Class<?> owner) throws SQLException;
    }

    private static void forEachTable(DataSource database, Visit visit) throws SQLException {
        try (Connection connection = database.getConnection()) {
            Statements sql = Statements.on(connection);
            TableCatalog catalog = TableCatalog.of(sql, Optional.empty());
            for (Class<?> owner : PARTS.values()) {
                for (String name : new PartScripts(sql.dialect(), owner).tables()) {
                    visit.run(sql, catalog, name, owner);
                }
            }
        }
    }
}
