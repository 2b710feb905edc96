package io.coordkit.compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.compatibility.Backlogs.Command;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * A released process and a current one share sagas, messages, inbox IDs and branches. Then the process that
 * has created the tables is killed, and the other one finishes its work. Each {@link Backlog} has the assertions.
 */
@Tag("compatibility")
class BacklogsSideBySideTest {
    private static final String CURRENT = System.getProperty("java.class.path");

    private static final List<Database> SERVERS = List.of(Database.POSTGRESQL, Database.MARIADB);

    static final List<Database> UPGRADED = TestSize.everyNth(2, 0, SERVERS);
    static final List<Database> ROLLED_BACK = TestSize.everyNth(2, 1, SERVERS);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @FieldSource("UPGRADED")
    void currentProcess_worksBesideAReleasedOne_andTakesOver(Database kind) throws Exception {
        assertTakesOver(kind, ReleasedJars.classPath(), CURRENT);
    }

    @ParameterizedTest
    @FieldSource("ROLLED_BACK")
    void releasedProcess_worksBesideACurrentOne_andTakesOver(Database kind) throws Exception {
        assertTakesOver(kind, CURRENT, ReleasedJars.classPath());
    }

    private void assertTakesOver(Database kind, String ofVictim, String ofSurvivor) throws Exception {
        String url = kind.createUrl();
        try (HikariDataSource database = new HikariDataSource()) {
            database.setJdbcUrl(url);
            Effects.createTable(database);
            if (ofVictim.equals(CURRENT)) {
                storeSaltOfRelease8(database);
            }
        }
        try (Application victim = new Application(ofVictim, url, Stalls.ON)) {
            victim.ask(Command.LEAVE);
            try (Application survivor = new Application(ofSurvivor, url, Stalls.OFF)) {
                String victimUrl = victim.ask(Command.SERVE);
                victim.tell(Command.SHARE, survivor.ask(Command.SERVE));
                survivor.tell(Command.SHARE, victimUrl);
                await(() -> victim.hasAnswered(Command.SHARE) && survivor.hasAnswered(Command.SHARE), victim, survivor);

                victim.process.kill9();
                survivor.ask(Command.FINISH);
            }
        }
    }

    /** A rollback returns to a database that the release has used. It cannot compute the keys of a newer one. */
    private static void storeSaltOfRelease8(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            Statements sql = Statements.on(connection);
            TableCatalog.of(sql, Optional.empty()).ensure(sql, "coordkit_tcc_salt", GuardedParticipant.class);
            sql.execute("INSERT INTO coordkit_tcc_salt VALUES (1, 'pepper')");
        }
    }

    /** Fails with the output of a process as soon as that process has exited. */
    private static void await(BooleanSupplier answered, Application... applications) throws IOException {
        Patiently.await(
                "the processes have answered",
                Backlog.MAX_WAIT.multipliedBy(3),
                () -> answered.getAsBoolean() || Stream.of(applications).anyMatch(each -> !each.process.isAlive()));
        for (Application each : applications) {
            if (!each.process.isAlive()) {
                throw new AssertionError(Files.readString(each.files.resolve("output")));
            }
        }
    }

    /** A process that runs {@link Backlogs}. */
    private final class Application implements AutoCloseable {
        final Path files;
        final ChildJvm process;

        Application(String classPath, String url, Stalls stalls) throws IOException {
            files = Files.createDirectory(directory.resolve(stalls.name()));
            process = ChildJvm.startOn(
                    classPath, Backlogs.class, files.resolve("output"), files.toString(), url, stalls.name());
        }

        void tell(Command command, String argument) {
            process.tell(command + " " + argument);
        }

        boolean hasAnswered(Command command) {
            return Files.exists(files.resolve(command.name()));
        }

        String ask(Command command) throws IOException {
            tell(command, "");
            await(() -> hasAnswered(command), this);
            return Files.readString(files.resolve(command.name()));
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
