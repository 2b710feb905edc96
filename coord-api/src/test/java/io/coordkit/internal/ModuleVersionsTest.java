package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModuleVersionsTest {
    @TempDir
    Path folder;

    @Test
    void jarsOfSeveralVersions_areRefusedWithTheirNames() throws IOException {
        ModuleVersions modules = on(
                jar("coord-api-2.jar", "io.coordkit", "2"),
                jar("txn-tcc-1.jar", "io.coordkit.txn.tcc", "1"),
                jar("txn-saga-2.jar", "io.coordkit.txn.saga", "2"),
                jar("lock-sql.jar", "io.coordkit.lock.sql", ""));

        assertThatThrownBy(modules::refuseSeveralVersions)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(
                        "Version 1: txn-tcc-1.jar.",
                        "Version 2: coord-api-2.jar, txn-saga-2.jar.",
                        "An earlier release: lock-sql.jar.",
                        "coord-bom");
    }

    @Test
    void hiddenJarsAndThoseOfApplications_doNotCount() throws IOException {
        ModuleVersions modules = on(
                jar("coord-api-2.jar", "io.coordkit", "2"),
                jar("coord-api-1.jar", "io.coordkit", "1"),
                jar("txn-tcc-2.jar", "io.coordkit.txn.tcc", "2"),
                jar("shaded.jar", "com.example.shop", "7"),
                jar("samples.jar", "io.coordkit.samples", "1"));

        assertThatCode(modules::refuseSeveralVersions).doesNotThrowAnyException();
    }

    private static ModuleVersions on(URL... jars) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            return ModuleVersions.on(loader);
        }
    }

    private URL jar(String name, String module, String version) throws IOException {
        Manifest manifest = new Manifest();
        Attributes said = manifest.getMainAttributes();
        said.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        said.putValue("Automatic-Module-Name", module);
        if (!version.isEmpty()) {
            said.put(Attributes.Name.IMPLEMENTATION_VERSION, version);
        }
        Path file = folder.resolve(name);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry("io/coordkit/"));
        }
        return file.toUri().toURL();
    }
}
