package io.coordkit.product.facade;

import io.coordkit.testkit.Conformance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * What all processes of a round have in common.
 *
 * @param folder for their journals and logs
 */
public record Setup(Path folder, String classPath) {
    /** Uses the current code, and an empty folder with this name beside the conformance results, or in the module. */
    public static Setup named(String name) {
        Path folder = Path.of(System.getProperty(Conformance.PROPERTY, "target/facade") + "-rounds", name)
                .toAbsolutePath();
        try (Stream<Path> old = Files.list(Files.createDirectories(folder))) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Setup(folder, System.getProperty("java.class.path"));
    }

    public Setup withClassPath(String other) {
        return new Setup(folder, other);
    }
}
