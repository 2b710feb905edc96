package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.MissingServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the jars of an installed ZooKeeper. */
final class ZooKeeperJars {
    private static final Path DEBIAN = Path.of("/usr/share/java/zookeeper.jar");
    private static final String FOR_TLS = ":/usr/share/java/netty-codec.jar"; // missing in the manifest of Debian's jar

    private ZooKeeperJars() {}

    /**
     * The class path of Debian's package, or else of the installation whose start script is on the PATH.
     *
     * @throws IllegalStateException if ZooKeeper is not installed; the message says what to install
     */
    static String classPath() {
        if (Files.isReadable(DEBIAN)) {
            return DEBIAN + FOR_TLS;
        }
        return Stream.of("zkServer.sh", "zkServer")
                .flatMap(script -> InstalledPrograms.search(script).flatMap(ZooKeeperJars::beside).stream())
                .findFirst()
                .orElseThrow(() -> MissingServer.because("zkServer.sh is not on the PATH, and " + DEBIAN
                        + " is missing; install ZooKeeper, on Debian with: apt-get install zookeeper"));
    }

    /** The class path for a start script. Apache's archive has the jars in lib, and Homebrew in libexec. */
    static Optional<String> beside(Path script) {
        try {
            Path bin = script.toRealPath().resolveSibling("");
            return Stream.of("lib", "libexec")
                    .map(bin::resolveSibling)
                    .filter(ZooKeeperJars::hasZooKeeper)
                    .findFirst()
                    .map(jars -> jars + "/*");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasZooKeeper(Path directory) {
        String[] jars = directory.toFile().list((in, name) -> name.matches("zookeeper.*\\.jar"));
        return jars != null && jars.length > 0;
    }
}
