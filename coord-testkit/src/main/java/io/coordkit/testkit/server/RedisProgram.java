package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import redis.embedded.RedisExecProvider;

/**
 * The program {@code redis-server}. Usually it comes from the embedded-redis artifact. Immutable.
 *
 * @param path the path of the program. If the program was unpacked from the artifact, it is deleted when the JVM ends
 */
record RedisProgram(Path path, ServerProgram description) {
    private static final String ORIGIN = "the embedded-redis artifact";

    /**
     * The program from the artifact, which all servers of this JVM use. It is unpacked when the first of them starts.
     */
    static RedisProgram shared() {
        ServerSources.here().requireAny();
        return Shared.PROGRAM;
    }

    /**
     * The program that is installed on this machine. It is linked dynamically, so it can use a {@link FakedClock}.
     *
     * @throws IllegalStateException if the program is missing; the message names the package to install
     */
    static RedisProgram installed() {
        Path path = InstalledPrograms.find("redis-server", "redis-server");
        return new RedisProgram(
                path, ServerProgram.asking("Redis", "the program " + path, List.of(path.toString(), "--version")));
    }

    /**
     * Unpacks the program from the artifact, and lets the command {@code cp} copy it. The servers run the copy.
     *
     * <p>The system refuses to run a file that any process has open for writing ("Text file busy"). This can happen to
     * the unpacked file, because this JVM writes it. If another thread starts a process at that time, the new process
     * inherits the open file for a moment. The copy is written by {@code cp}, a separate process that starts no others,
     * so it can always run.
     */
    static RedisProgram unpack() {
        Path directory = TemporaryDirectory.create("coordkit-redis-program-");
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> TemporaryDirectory.delete(directory), "coordkit-program-exit"));
        Path copy = directory.resolve("redis-server");
        try {
            Path unpacked = RedisExecProvider.defaultProvider().get().toPath().toAbsolutePath();
            ServerProcess.run(List.of("cp", "-p", unpacked.toString(), copy.toString()), directory);
            Files.delete(unpacked);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new RedisProgram(copy, ServerProgram.asking("Redis", ORIGIN, List.of(copy.toString(), "--version")));
    }

    private static final class Shared {
        static final RedisProgram PROGRAM = unpack();
    }
}
