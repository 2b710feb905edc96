package io.coordkit.product.facade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.testkit.server.SqlServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A running {@code mysqldump} with its default options, which lock all tables of the database. */
final class PlainDump implements AutoCloseable {
    private static final String PROGRAM = "mysqldump";

    private final Process process;

    PlainDump(SqlServer server, String database) {
        ProcessBuilder dump = new ProcessBuilder(
                        PROGRAM,
                        "--no-defaults",
                        "--loose-skip-column-statistics", // MySQL's program would fail on MariaDB
                        "--host=127.0.0.1",
                        "--port=" + server.port(),
                        "--user=root",
                        database)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        String url = server.jdbcUrl(database);
        if (url.contains("password=")) {
            dump.environment().put("MYSQL_PWD", url.replaceFirst(".*password=([^&]*).*", "$1"));
        }
        try {
            process = dump.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, PROGRAM)));
    }

    /** @throws IllegalStateException if the dump has failed, because it then has tested nothing */
    boolean hasEnded() {
        if (process.isAlive()) {
            return false;
        }
        if (process.exitValue() == 0) {
            return true;
        }
        try {
            throw new IllegalStateException(new String(process.getErrorStream().readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
