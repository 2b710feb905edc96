package io.coordkit.txn.core;

import io.coordkit.testkit.internal.ReleasedJars;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The transaction logs of a release, in a class loader of their own. */
final class ReleasedLogs implements AutoCloseable {
    static final List<String> COMMITS = List.of("fa806adb", "e350e18e", "5277d40a", "1d5e86ec", "3f231660", "691c3699");

    private final URLClassLoader classes;
    private final BiFunction<Object, String, List<String>> user;

    ReleasedLogs(String commit) throws IOException {
        List<URL> path = new ArrayList<>();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(ReleasedJars.of(commit), "{txn-core,sql-client,coord-api}.jar")) {
            jars.forEach(jar -> path.add(url(jar)));
        }
        // The released jars come first, so that they hide the classes of today.
        Stream.of(System.getProperty("java.class.path").split(java.io.File.pathSeparator, -1))
                .map(entry -> url(Path.of(entry)))
                .forEach(path::add);
        classes = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        user = user();
    }

    private static URL url(Path path) {
        try {
            return path.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private BiFunction<Object, String, List<String>> user() {
        try {
            Class<?> type = classes.loadClass(LogUser.class.getName());
            return (BiFunction<Object, String, List<String>>)
                    type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The answer of a {@link LogUser} in that class loader. */
    List<String> ask(Object store, String command) {
        return user.apply(store, command);
    }

    @Override
    public void close() {
        try {
            classes.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
