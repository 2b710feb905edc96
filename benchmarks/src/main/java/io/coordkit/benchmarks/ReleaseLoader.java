package io.coordkit.benchmarks;

import io.coordkit.testkit.internal.ReleasedJars;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads one version of Coordkit, and a copy of the benchmarks that uses it. All versions share the drivers and the other
 * libraries, so Java compiles those only once. Thread-safe.
 */
final class ReleaseLoader extends URLClassLoader {
    private ReleaseLoader(URL[] classPath) {
        super(classPath, ReleaseLoader.class.getClassLoader());
    }

    static ReleaseLoader ofCurrentCode() throws IOException {
        return of(Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .toList());
    }

    static ReleaseLoader ofLastRelease() throws IOException {
        try (Stream<Path> jars = Files.list(ReleasedJars.folder())) {
            return of(jars.filter(Files::isRegularFile).toList());
        }
    }

    private static ReleaseLoader of(List<Path> entries) throws IOException {
        List<URL> classPath = new ArrayList<>();
        classPath.add(ReleaseLoader.class.getProtectionDomain().getCodeSource().getLocation());
        for (Path entry : entries) {
            classPath.add(entry.toUri().toURL());
        }
        return new ReleaseLoader(classPath.toArray(URL[]::new));
    }

    /** Whether a class or a resource is part of Coordkit. Those never come from another version. */
    private static boolean isOwn(String name) {
        return name.contains("io.coordkit.") || name.contains("io/coordkit/");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isOwn(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        return isOwn(name) ? findResource(name) : super.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        return isOwn(name) ? findResources(name) : super.getResources(name);
    }
}
