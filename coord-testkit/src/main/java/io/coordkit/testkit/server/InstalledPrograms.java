package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.MissingServer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs of servers that are installed on this machine. */
final class InstalledPrograms {
    private InstalledPrograms() {}

    /**
     * Finds a program on the PATH or in {@code /usr/sbin}. Debian installs servers in {@code /usr/sbin}, but users
     * rarely have this directory on the PATH.
     *
     * @throws IllegalStateException if the program is missing; the message names the package to install
     */
    static Path find(String program, String debianPackage) {
        return search(program)
                .orElseThrow(() -> MissingServer.because(program
                        + " is neither on the PATH nor in /usr/sbin; install it, on Debian with: apt-get install "
                        + debianPackage));
    }

    /** Like {@link #find}, but returns empty if the program is missing. */
    static Optional<Path> search(String program) {
        return all(program, List.of()).findFirst();
    }

    /** Returns all programs of this name: on the PATH, in {@code /usr/sbin}, and then in further directories. */
    static Stream<Path> all(String program, List<String> further) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Stream.of(List.of(path.split(File.pathSeparator, -1)), List.of("/usr/sbin"), further)
                .flatMap(List::stream)
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable);
    }
}
