package io.coordkit.txn.core;

import io.coordkit.testkit.internal.ReleasedJars;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The transaction logs of the last release, in a class loader of their own. */
final class ReleasedLogs implements AutoCloseable {
    private final URLClassLoader classes;
    private final BiFunction<Object, String, List<String>> user;

    ReleasedLogs() {
        URL[] path = Stream.of(ReleasedJars.classPath().split(File.pathSeparator, -1))
                .map(entry -> url(Path.of(entry)))
                .toArray(URL[]::new);
        classes = new URLClassLoader(path, ClassLoader.getPlatformClassLoader());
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
