package io.coordkit.internal.classpath;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/** Reads Coordkit's version from the manifest of {@code coord-api}. Stateless. */
public final class ModuleVersions {
    private ModuleVersions() {}

    /** Returns the number of the release of {@code coord-api}; empty if its classes are not in their own jar. */
    public static Optional<String> release() {
        return own("Coordkit-Release");
    }

    /** Returns what a build needs to add a module, such as {@code io.coordkit:txn-tcc:1.0.0}. */
    public static String coordinates(String module) {
        return "io.coordkit:" + module
                + own("Implementation-Version").map(version -> ":" + version).orElse("");
    }

    /** Returns the end of a message about a missing module. */
    public static String add(String module) {
        return "add " + module + " (" + coordinates(module) + ")";
    }

    private static Optional<String> own(String attribute) {
        return read(ModuleVersions.class.getResource("ModuleVersions.class"), attribute);
    }

    /** Empty unless the resource is in the jar of {@code coord-api}. A merged jar has the application's version. */
    static Optional<String> read(@Nullable URL resource, String attribute) {
        try {
            if (resource == null || !(resource.openConnection() instanceof JarURLConnection connection)) {
                return Optional.empty();
            }
            connection.setUseCaches(false); // a cached file is shared, and must not be closed
            try (JarFile jar = connection.getJarFile()) {
                return Optional.ofNullable(jar.getManifest())
                        .map(Manifest::getMainAttributes)
                        .filter(said -> "io.coordkit".equals(said.getValue("Automatic-Module-Name")))
                        .map(said -> said.getValue(attribute));
            }
        } catch (IOException | RuntimeException e) { // a class loader of a framework may not allow this
            return Optional.empty();
        }
    }
}
