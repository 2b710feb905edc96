package io.coordkit.testkit.internal;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the jars that {@code scripts/released-jars} provides, for the tests and benchmarks of Coordkit's own build. */
public final class ReleasedJars {
    private ReleasedJars() {}

    /**
     * Returns the folder with the jars of a released commit. The working directory must be a top-level module.
     *
     * @throws IllegalStateException if the folder is missing
     */
    public static Path of(String commit) {
        Path folder = Path.of("../target/released", commit).toAbsolutePath().normalize();
        if (!Files.isDirectory(folder)) {
            throw new IllegalStateException(
                    "The jars of release " + commit + " are not in " + folder + ". Run scripts/released-jars");
        }
        return folder;
    }
}
