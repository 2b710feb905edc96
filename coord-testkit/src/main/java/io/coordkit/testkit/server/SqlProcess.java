package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Starts MySQL or MariaDB as a process. The data is deleted with the server. */
final class SqlProcess {
    private SqlProcess() {}

    /**
     * Starts a new server without waiting until it is ready.
     *
     * @param installer returns the command that creates the data of a new server in the given directory
     * @param server the command that starts the server
     */
    static ServerHost begin(ServerKind kind, Function<Path, List<String>> installer, List<String> server) {
        Path directory = TemporaryDirectory.create("coordkit-" + kind.name().toLowerCase(Locale.ROOT) + "-");
        try {
            String binary = server.get(0);
            ServerProgram program =
                    ServerProgram.asking(kind.title(), "the program " + binary, List.of(binary, "--version"));
            install(program, installer, directory);
            List<String> command = command(server, directory);
            command.add("--socket=" + directory.resolve("socket"));
            command.add("--pid-file=" + directory.resolve("pid"));
            return new ProcessHost(program, command, Map.of(), directory, all -> {
                TemporaryDirectory.delete(all.resolve("data"));
                install(program, installer, all);
            });
        } catch (RuntimeException e) {
            TemporaryDirectory.delete(directory);
            throw e;
        }
    }

    private static void install(ServerProgram program, Function<Path, List<String>> installer, Path directory) {
        List<String> command = command(installer.apply(directory), directory);
        int options =
                String.join(" ", command).replace(directory.toString(), "").hashCode();
        DataArchive.create("%s-%s-%x".formatted(program.name(), program.version(), options), command, directory);
        try {
            Files.deleteIfExists(directory.resolve("data/auto.cnf")); // or all servers of MySQL would have one UUID
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> command(List<String> told, Path directory) {
        List<String> command = new ArrayList<>(List.of(
                told.get(0),
                "--no-defaults", // tests must not depend on the machine's configuration files
                "--datadir=" + directory.resolve("data"),
                // In a shared temporary directory, a starting server deletes files that it considers left over.
                "--tmpdir=" + directory));
        command.addAll(told.subList(1, told.size()));
        if ("root".equals(owner(directory))) {
            command.add("--user=root");
        }
        return command;
    }

    private static String owner(Path directory) {
        try {
            return Files.getOwner(directory).getName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
