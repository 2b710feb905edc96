package io.coordkit.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.classpath.BrokenLinks;
import io.coordkit.internal.classpath.VersionConflict;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars of Coordkit on a class path. The modules call each other's internal code, so they should all come from one
 * release. Folders of classes, merged jars and the test kit are not checked. Thread-safe.
 */
public final class ModuleVersions {
    private static final Logger LOG = LoggerFactory.getLogger(ModuleVersions.class);
    private static final String API = "io.coordkit";
    private static final Pattern LIBRARY =
            Pattern.compile("io\\.coordkit(?!\\.(samples|benchmarks|examples|testkit))(\\..+)?");
    private static final String REMEDY = "Replace all of them with the jars of one release. In a Maven or Gradle build,"
            + " import io.coordkit:coord-bom, and remove the versions of the single modules";
    private static final ModuleVersions LOADED = on(ModuleVersions.class.getClassLoader());

    /**
     * @param version the Maven version, which jars name since release 4; otherwise empty
     * @param release the number of the release, which jars name since release 7; otherwise empty
     */
    private record Jar(URL location, String file, String version, String release) {
        String origin() {
            if (version.isEmpty()) {
                return "Release 3 or earlier";
            }
            return "Release " + (release.isEmpty() ? "4, 5 or 6" : release) + " (" + version + ")";
        }
    }

    private final Map<String, Jar> jars;
    private final List<String> brokenLinks;
    private final AtomicBoolean warned = new AtomicBoolean();

    private ModuleVersions(Map<String, Jar> jars, List<String> brokenLinks) {
        this.jars = jars;
        this.brokenLinks = brokenLinks;
    }

    static ModuleVersions on(ClassLoader loader) {
        Map<String, Jar> jars = new TreeMap<>();
        List<String> brokenLinks = List.of();
        try {
            for (URL location : Collections.list(loader.getResources("io/coordkit/"))) {
                if (location.openConnection() instanceof JarURLConnection connection) {
                    add(connection, jars);
                }
            }
            if (areMixed(jars)) {
                brokenLinks = BrokenLinks.among(
                        jars.values().stream().map(Jar::location).toList());
            }
        } catch (IOException | RuntimeException e) { // a class loader of a framework may not allow this
            LOG.debug("Coordkit's jars cannot be read, so they may be of several releases", e);
        }
        return new ModuleVersions(jars, brokenLinks);
    }

    /** Of two jars for one module, the first is the one that Java uses. */
    private static void add(JarURLConnection connection, Map<String, Jar> jars) throws IOException {
        connection.setUseCaches(false); // a cached file is shared, and must not be closed
        try (JarFile jar = connection.getJarFile()) {
            Attributes said = Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new)
                    .getMainAttributes();
            String module = said.getValue("Automatic-Module-Name");
            if (module != null && LIBRARY.matcher(module).matches()) {
                jars.putIfAbsent(
                        module,
                        new Jar(
                                connection.getURL(),
                                VersionConflict.fileName(connection.getJarFileURL()),
                                Objects.requireNonNullElse(said.getValue(Attributes.Name.IMPLEMENTATION_VERSION), ""),
                                Objects.requireNonNullElse(said.getValue("Coordkit-Release"), "")));
            }
        }
    }

    private static boolean areMixed(Map<String, Jar> jars) {
        return jars.values().stream().map(Jar::origin).distinct().count() > 1;
    }

    /**
     * Warns once if the jars come from several releases. Released jars call this method.
     *
     * @throws ConfigurationException with the names of the jars, if they are proven not to link
     */
    public static void requireOneVersion() {
        LOADED.check(LOG::warn);
    }

    void check(Consumer<String> warning) {
        if (!brokenLinks.isEmpty()) {
            throw new ConfigurationException("The jars of Coordkit come from different releases, and cannot work"
                    + " together. " + byRelease() + String.join(" ", brokenLinks) + " " + REMEDY);
        }
        if (!warned.getAndSet(true) && areMixed(jars)) {
            warning.accept("The jars of Coordkit come from different releases, so calls may fail with a LinkageError. "
                    + byRelease() + REMEDY);
        }
    }

    private String byRelease() {
        return jars.values().stream()
                .collect(Collectors.groupingBy(
                        Jar::origin, TreeMap::new, Collectors.mapping(Jar::file, Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(same -> same.getKey() + ": " + same.getValue() + ". ")
                .collect(Collectors.joining());
    }

    /** Returns the number of the release of {@code coord-api}; empty if its classes are not in their own jar. */
    public static Optional<String> release() {
        return Optional.ofNullable(LOADED.jars.get(API)).map(Jar::release);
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
