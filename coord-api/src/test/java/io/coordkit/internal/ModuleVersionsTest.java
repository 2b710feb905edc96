package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.internal.classpath.VersionConflict;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModuleVersionsTest {
    private static final String API = "io.coordkit";
    private static final String TCC = "io.coordkit.txn.tcc";

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void jarsOfSeveralReleasesThatLink_causeOneWarningWithTheirNames() throws IOException {
        ModuleVersions modules = on(
                jar(
                        "coord-api.jar",
                        API,
                        "1.0",
                        "7",
                        ConfigurationException.class,
                        CoordException.class,
                        CoordException.Kind.class),
                jar("txn-tcc.jar", TCC, "1.0", "", VersionConflict.class),
                jar("txn-saga.jar", "io.coordkit.txn.saga", "1.0", "7"),
                jar("txn-core.jar", "io.coordkit.txn.core", "1.0", "8"),
                jar("lock-sql.jar", "io.coordkit.lock.sql", "", ""));

        modules.check(warnings::add);
        modules.check(warnings::add);

        assertThat(warnings)
                .singleElement(STRING)
                .contains(
                        "Release 3 or earlier: lock-sql.jar.",
                        "Release 4, 5 or 6 (1.0): txn-tcc.jar.",
                        "Release 7 (1.0): coord-api.jar, txn-saga.jar.",
                        "Release 8 (1.0): txn-core.jar.",
                        "coord-bom");
    }

    @Test
    void aClassThatThePackageOfAnotherReleaseLacks_failsEveryStartup() throws IOException {
        ModuleVersions modules = on(
                jar("coord-api.jar", API, "1.0", "7", CoordException.class, CoordException.Kind.class),
                jar("txn-tcc.jar", TCC, "1.0", "", VersionConflict.class));

        for (int startup = 0; startup < 2; startup++) {
            assertThatThrownBy(() -> modules.check(warnings::add))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(
                            "Release 4, 5 or 6 (1.0): txn-tcc.jar.",
                            "Release 7 (1.0): coord-api.jar.",
                            "txn-tcc.jar needs the class io.coordkit.ConfigurationException, which coord-api.jar lacks.");
        }
    }

    @Test
    void aClassOfAModuleThatIsAbsent_provesNothing() throws IOException {
        ModuleVersions modules =
                on(jar("coord-api.jar", API, "1.0", "7"), jar("txn-tcc.jar", TCC, "1.0", "", VersionConflict.class));

        modules.check(warnings::add);

        assertThat(warnings).hasSize(1);
    }

    @Test
    void hiddenJarsTheTestKitAndApplications_doNotCount() throws IOException {
        ModuleVersions modules = on(
                jar("coord-api-2.jar", API, "2", "7"),
                jar("coord-api-1.jar", API, "1", ""),
                jar("txn-tcc-2.jar", TCC, "2", "7"),
                jar("coord-testkit.jar", "io.coordkit.testkit", "2", ""),
                jar("shaded.jar", "com.example.shop", "7", ""),
                jar("samples.jar", "io.coordkit.samples", "1", ""));

        modules.check(warnings::add);

        assertThat(warnings).isEmpty();
    }

    private static ModuleVersions on(URL... jars) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            return ModuleVersions.on(loader);
        }
    }

    private URL jar(String name, String module, String version, String release, Class<?>... classes)
            throws IOException {
        Manifest manifest = new Manifest();
        Attributes said = manifest.getMainAttributes();
        said.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        said.putValue("Automatic-Module-Name", module);
        if (!version.isEmpty()) {
            said.put(Attributes.Name.IMPLEMENTATION_VERSION, version);
        }
        if (!release.isEmpty()) {
            said.putValue("Coordkit-Release", release);
        }
        Path file = folder.resolve(name);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry("io/coordkit/"));
            for (Class<?> type : classes) {
                String entry = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(entry));
                try (InputStream content = type.getResourceAsStream("/" + entry)) {
                    content.transferTo(jar);
                }
            }
        }
        return file.toUri().toURL();
    }
}
