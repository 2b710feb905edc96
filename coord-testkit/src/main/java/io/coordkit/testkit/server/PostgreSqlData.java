package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates the data directories of new PostgreSQL servers.
 *
 * <p>PostgreSQL refuses to run as root. If the tests run as root, the data belongs to the user {@code postgres}, whom
 * the installation of PostgreSQL has created, and the server runs as this user.
 */
final class PostgreSqlData {
    private static final String OWNER = "postgres";
    /** The default method to check passwords, SCRAM, would take most of the processor time of a short connection. */
    private static final List<String> FORMAT =
            List.of("--username=" + PostgreSqlServer.USER, "--auth=md5", "--encoding=UTF8", "--no-locale", "--no-sync");

    private static final List<String> STANDBY =
            List.of("--write-recovery-conf", "--checkpoint=fast", "--no-manifest", "--no-sync");
    private static final List<String> AS_OWNER =
            List.of("setpriv", "--reuid=" + OWNER, "--regid=" + OWNER, "--init-groups");

    private PostgreSqlData() {}

    /** The directory with the data of a server, inside the server's directory. */
    static Path in(Path directory) {
        return directory.resolve("data");
    }

    /**
     * Creates the data of a new server.
     *
     * @param version the version of PostgreSQL
     * @param directory the server's directory
     */
    static void create(String version, Path directory) {
        String name =
                "postgresql-%s-%s-%x".formatted(version, TemporaryDirectory.IS_ROOT ? OWNER : "own", FORMAT.hashCode());
        try {
            if (TemporaryDirectory.IS_ROOT) {
                TemporaryDirectory.setOwner(directory, OWNER);
            }
            Path password = Files.writeString(directory.resolve("password"), PostgreSqlServer.PASSWORD);
            List<String> command = asOwner(
                    PostgreSqlProcess.program("initdb").toString(),
                    "-D",
                    in(directory).toString(),
                    "--pwfile=" + password);
            command.addAll(FORMAT);
            DataArchive.create(name, command, directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the data of a running server, and makes the copy follow that server as a standby. */
    static void createStandbyOf(SqlServer primary, Path directory) {
        try {
            if (TemporaryDirectory.IS_ROOT) {
                TemporaryDirectory.setOwner(directory, OWNER);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = asOwner(
                PostgreSqlProcess.program("pg_basebackup").toString(),
                "--pgdata=" + in(directory),
                "--dbname=" + StreamingReplication.connectionTo(primary));
        command.addAll(STANDBY);
        ServerProcess.run(command, directory);
    }

    /** The command of a container that copies a running server once, and follows it. The caller appends settings. */
    static List<String> standbyInContainer(SqlServer primary) {
        String script = "[ -d %1$s ] || pg_basebackup --pgdata=%1$s --dbname='%2$s' %3$s; exec postgres -D %1$s \"$@\""
                .formatted(
                        "/var/lib/postgresql/standby",
                        StreamingReplication.connectionTo(primary),
                        String.join(" ", STANDBY));
        return Stream.concat(AS_OWNER.stream(), Stream.of("sh", "-ec", script, "sh"))
                .toList();
    }

    /** A command that runs as the owner of the data. */
    static List<String> asOwner(String... command) {
        List<String> whole = new ArrayList<>();
        if (TemporaryDirectory.IS_ROOT) {
            whole.addAll(AS_OWNER);
        }
        whole.addAll(List.of(command));
        return whole;
    }
}
