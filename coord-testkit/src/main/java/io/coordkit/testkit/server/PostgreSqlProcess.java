package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Runs PostgreSQL as a process. The data is deleted with the server. Not thread-safe. */
final class PostgreSqlProcess extends ProcessHost {
    /** Debian installs each version in a directory of its own, and does not put it on the PATH. */
    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
    /** The line of {@code postmaster.pid} with the key and the ID of the server's shared memory. */
    private static final int SHARED_MEMORY_LINE = 6;

    private final Path directory;

    private PostgreSqlProcess(ServerProgram program, List<String> command, Path directory) {
        super(program, command, Map.of(), directory, all -> {
            deleteSharedMemory(all);
            TemporaryDirectory.delete(PostgreSqlData.in(all));
            PostgreSqlData.create(program.version(), all);
        });
        this.directory = directory;
    }

    /**
     * Starts a new server without waiting until it is ready.
     *
     * @param createData gets the version of PostgreSQL and the server's directory
     */
    static ServerHost begin(List<String> settings, BiConsumer<String, Path> createData) {
        String binary = program("postgres").toString();
        ServerProgram program = ServerProgram.asking(
                ServerKind.POSTGRESQL.title(), "the program " + binary, List.of(binary, "--version"));
        Path directory = TemporaryDirectory.create("coordkit-postgresql-");
        try {
            createData.accept(program.version(), directory);
            List<String> command = PostgreSqlData.asOwner(
                    binary,
                    "-D",
                    PostgreSqlData.in(directory).toString(),
                    "--unix_socket_directories=",
                    "--dynamic_shared_memory_type=mmap"); // in files, which are deleted with the data
            command.addAll(settings);
            return new PostgreSqlProcess(program, command, directory);
        } catch (RuntimeException e) {
            TemporaryDirectory.delete(directory);
            throw e;
        }
    }

    /**
     * Finds a program of PostgreSQL. If Debian has installed several versions, uses the newest.
     *
     * @throws IllegalStateException if the program is missing; the message names the package to install
     */
    static Path program(String name) {
        if (Files.isDirectory(DEBIAN_VERSIONS)) {
            try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
                return versions.filter(version ->
                                Files.isExecutable(version.resolve("bin").resolve(name)))
                        .max(Comparator.comparing(
                                version -> Integer.valueOf(version.getFileName().toString())))
                        .map(version -> version.resolve("bin").resolve(name))
                        .orElseGet(() -> InstalledPrograms.find(name, "postgresql"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return InstalledPrograms.find(name, "postgresql");
    }

    /** The signal for a shutdown that does not wait until all clients have disconnected. */
    @Override
    String stopSignal() {
        return "INT";
    }

    @Override
    public void delete() {
        kill();
        deleteSharedMemory(directory);
        super.delete();
    }

    /**
     * Deletes the shared memory that a killed server leaves behind. The system allows only a limited number of these.
     */
    private static void deleteSharedMemory(Path directory) {
        Path file = PostgreSqlData.in(directory).resolve("postmaster.pid");
        if (!Files.exists(file)) {
            return; // the server was stopped normally
        }
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() > SHARED_MEMORY_LINE) {
                String id = lines.get(SHARED_MEMORY_LINE).strip().replaceFirst(".* ", "");
                ServerProcess.run(List.of("ipcrm", "-m", id), directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
