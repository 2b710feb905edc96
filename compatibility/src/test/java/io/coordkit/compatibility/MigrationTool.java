package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.UpdateSummaryEnum;
import liquibase.changelog.FastCheckService;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import liquibase.resource.CompositeResourceAccessor;
import liquibase.resource.DirectoryResourceAccessor;
import liquibase.ui.LoggerUIService;
import org.flywaydb.core.Flyway;

/** Flyway and Liquibase, set up as {@code docs/production/tables.md} says. */
enum MigrationTool {
    FLYWAY,
    LIQUIBASE;

    /**
     * Applies the application's own migrations, and the scripts of these components from the class path.
     *
     * @param own the folder with the application's migrations
     * @param parts their folders below {@code io/coordkit}
     */
    void migrate(Database kind, DataSource database, Path own, List<String> parts) throws Exception {
        Stream<String> folders = folders(kind, parts);
        switch (this) {
            case FLYWAY -> flyway(database, own, folders).migrate();
            case LIQUIBASE -> liquibase(database, own, folders);
        }
    }

    /** Does what the manual asks for after a script has failed. */
    void repair(Database kind, DataSource database, Path own, List<String> parts) {
        if (this == FLYWAY && kind == Database.MARIADB) {
            flyway(database, own, folders(kind, parts)).repair();
        }
    }

    private static Stream<String> folders(Database kind, List<String> parts) {
        String name = kind == Database.MARIADB ? "mysql" : kind.prefix();
        return parts.stream().map(part -> "io/coordkit/" + part + "/tables/" + name);
    }

    private static Flyway flyway(DataSource database, Path own, Stream<String> folders) {
        return Flyway.configure()
                .dataSource(database)
                .locations(Stream.concat(Stream.of("filesystem:" + own), folders.map("classpath:"::concat))
                        .toArray(String[]::new))
                .failOnMissingLocations(true)
                .ignoreMigrationPatterns("*:future", "repeatable:missing")
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .load();
    }

    private static void liquibase(DataSource database, Path own, Stream<String> folders) throws Exception {
        Path root = own.resolve("..").normalize();
        Files.writeString(
                root.resolve("changelog.yaml"),
                Stream.concat(Stream.of(own.getFileName().toString()), folders)
                        .map(folder -> "  - includeAll:\n      path: " + folder + "\n")
                        .collect(Collectors.joining("", "databaseChangeLog:\n", "")));
        // By default, Liquibase reports each run to its makers, and remembers in the JVM that a database is up to date.
        System.setProperty("liquibase.analytics.enabled", "false");
        Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache();
        Scope.child(Scope.Attr.ui, new LoggerUIService(), () -> {
            var files = new CompositeResourceAccessor(
                    new DirectoryResourceAccessor(root), new ClassLoaderResourceAccessor());
            try (Liquibase tool =
                    new Liquibase("changelog.yaml", files, new JdbcConnection(database.getConnection()))) {
                tool.setShowSummary(UpdateSummaryEnum.OFF);
                tool.update("");
            }
        });
    }
}
