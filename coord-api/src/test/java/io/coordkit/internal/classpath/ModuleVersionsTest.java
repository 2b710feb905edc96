package io.coordkit.internal.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModuleVersionsTest {
    private static final String VERSION = "Implementation-Version";

    @Test
    void version_comesFromTheOwnJar(@TempDir Path folder) throws IOException {
        assertThat(ModuleVersions.read(inJar(folder, "io.coordkit"), VERSION)).contains("1.2.3");
    }

    @Test
    void version_isUnknownInAMergedJar_andInAFolder(@TempDir Path folder) throws IOException {
        assertThat(ModuleVersions.read(inJar(folder, "com.example.shop"), VERSION))
                .isEmpty();
        assertThat(ModuleVersions.read(folder.toUri().toURL(), VERSION)).isEmpty();
    }

    private static URL inJar(Path folder, String module) throws IOException {
        Manifest manifest = new Manifest();
        Attributes said = manifest.getMainAttributes();
        said.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        said.putValue("Automatic-Module-Name", module);
        said.putValue(VERSION, "1.2.3");
        Path file = folder.resolve("some.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry("Some.class"));
        }
        return URI.create("jar:" + file.toUri() + "!/Some.class").toURL();
    }
}
