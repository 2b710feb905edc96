package io.coordkit.testkit.internal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the last release as {@code scripts/released-jars} provides it, for the tests and benchmarks of Coordkit's own
 * build. The working directory must be a top-level module.
 */
public final class ReleasedJars {
    private ReleasedJars() {}

    /**
     * Returns the folder that has a jar for each module, and the release's files in {@code source}.
     *
     * @throws IllegalStateException if the folder is missing
     */
    public static Path folder() {
        Path folder = Path.of("../target/released").toAbsolutePath().normalize();
        if (!Files.isDirectory(folder.resolve("source"))) {
            throw new IllegalStateException("The last release is not in " + folder + ". Run scripts/released-jars");
        }
        return folder;
    }

    /** Returns the class path of this process behind the released jars of these modules, which hide the current ones. */
    public static String classPath(String... modules) {
        return Stream.of(modules)
                .map(module -> folder().resolve(module + ".jar") + File.pathSeparator)
                .collect(Collectors.joining("", "", System.getProperty("java.class.path")));
    }
}
