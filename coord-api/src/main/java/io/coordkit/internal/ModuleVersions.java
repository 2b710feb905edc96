package io.coordkit.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.classpath.VersionConflict;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * The jars of Coordkit on a class path. The modules call each other's internal code, so they must all have one version.
 * Folders of classes and merged jars are not checked. Immutable.
 */
public final class ModuleVersions {
    private static final String API = "io.coordkit";
    private static final Pattern LIBRARY = Pattern.compile("io\\.coordkit(?!\\.(samples|benchmarks|examples))(\\..+)?");
    private static final ModuleVersions LOADED = on(ModuleVersions.class.getClassLoader());

    /** @param version empty for a release whose jars do not name their version */
    private record Jar(String file, String version) {}

    private final Map<String, Jar> jars;

    private ModuleVersions(Map<String, Jar> jars) {
        this.jars = jars;
    }

    static ModuleVersions on(ClassLoader loader) {
        Map<String, Jar> jars = new TreeMap<>();
        try {
            for (URL location : Collections.list(loader.getResources("io/coordkit/"))) {
                if (location.openConnection() instanceof JarURLConnection connection) {
                    add(connection, jars);
                }
            }
        } catch (IOException | RuntimeException e) { // a class loader of a framework may not allow this
            LoggerFactory.getLogger(ModuleVersions.class).debug("The versions of Coordkit's jars cannot be read", e);
        }
        return new ModuleVersions(jars);
    }

    /** Of two jars for one module, the first is the one that Java uses. */
    private static void add(JarURLConnection connection, Map<String, Jar> jars) throws IOException {
        connection.setUseCaches(false); // a cached file is shared, and must not be closed
        try (JarFile jar = connection.getJarFile()) {
            Attributes said = Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new)
                    .getMainAttributes();
            String module = said.getValue("Automatic-Module-Name");
            if (module != null && LIBRARY.matcher(module).matches()) {
                String version = Objects.requireNonNullElse(said.getValue(Attributes.Name.IMPLEMENTATION_VERSION), "");
                jars.putIfAbsent(module, new Jar(VersionConflict.fileName(connection.getJarFileURL()), version));
            }
        }
    }

    /** Throws a {@link ConfigurationException} with the names of the jars, if their versions differ. */
    public static void requireOneVersion() {
        LOADED.refuseSeveralVersions();
    }

    void refuseSeveralVersions() {
        Map<String, List<String>> byVersion = jars.values().stream()
                .collect(Collectors.groupingBy(
                        Jar::version, TreeMap::new, Collectors.mapping(Jar::file, Collectors.toList())));
        if (byVersion.size() > 1) {
            throw new ConfigurationException("The jars of Coordkit have different versions, and cannot work together. "
                    + byVersion.entrySet().stream()
                            .map(same -> describe(same.getKey(), same.getValue()))
                            .collect(Collectors.joining())
                    + "Import io.coordkit:coord-bom, and remove the versions of the single modules from your build");
        }
    }

    private static String describe(String version, Collection<String> files) {
        return (version.isEmpty() ? "An earlier release" : "Version " + version) + ": " + String.join(", ", files)
                + ". ";
    }

    /** Returns what a build needs to add a module, such as {@code io.coordkit:txn-tcc:1.0.0}. */
    public static String coordinates(String module) {
        return "io.coordkit:" + module
                + Optional.ofNullable(LOADED.jars.get(API))
                        .map(api -> ":" + api.version())
                        .orElse("");
    }

    /** Returns the end of a message about a missing module. */
    public static String add(String module) {
        return "add " + module + " (" + coordinates(module) + ")";
    }
}
