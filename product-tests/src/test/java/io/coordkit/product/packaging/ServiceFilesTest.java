package io.coordkit.product.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.internal.classpath.ServiceFiles;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A class path that has the classes of the modules, but not their service files. */
class ServiceFilesTest {

    @ParameterizedTest
    @CsvSource({
        "locks.uri, jdbc:h2:mem:lost, SqlLockProvider",
        "ids.order.type, segment, SegmentProvider",
        "outbox.database, jdbc:h2:mem:lost, SettingsOutboxProvider",
        "sagas.database, jdbc:h2:mem:lost, SettingsSagaProvider",
        "tcc.log, jdbc:h2:mem:lost, SettingsTccProvider",
        "two-phase.log, jdbc:h2:mem:lost, SettingsTwoPhaseProvider"
    })
    void lostFile_isNamedWithTheRemedy(String key, String value, String provider) {
        Thread thread = Thread.currentThread();
        ClassLoader complete = thread.getContextClassLoader();
        thread.setContextClassLoader(new ClassLoader(complete) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.startsWith("META-INF/services/io.coordkit")
                        ? Collections.emptyEnumeration()
                        : super.getResources(name);
            }
        });
        try {
            assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromMap(Map.of("coordkit." + key, value))))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(provider, "ServicesResourceTransformer", "mergeServiceFiles");
        } finally {
            thread.setContextClassLoader(complete);
        }
    }

    @Test
    void everyProviderOfTheModules_isKnown() throws IOException {
        List<String> listed = new ArrayList<>();
        for (String folder : List.of("..", "../clients", "../id-stores", "../integrations")) {
            for (Path module : filesIn(Path.of(folder))) {
                for (Path file : filesIn(module.resolve("src/main/resources/META-INF/services"))) {
                    if (file.getFileName().toString().startsWith("io.coordkit.")) {
                        listed.addAll(Files.readAllLines(file));
                    }
                }
            }
        }
        assertThat(ServiceFiles.PROVIDERS).containsExactlyInAnyOrderElementsOf(listed);
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
