package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** The page on settings and the metadata for editors agree with the declared settings. */
class MetadataTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void pageAndMetadata_areWrittenFromTheDeclarations() throws IOException {
        for (Map.Entry<String, String> file : SettingsPage.files(ROOT).entrySet()) {
            assertThat(Files.readAllLines(ROOT.resolve(file.getKey())))
                    .withFailMessage(
                            "%s differs from the declarations in io.coordkit.config.internal. Run: make settings",
                            file.getKey())
                    .isEqualTo(file.getValue().lines().toList());
        }
    }

    @Test
    void metadataInTheJar_hasDescriptionsDefaultsAndHints() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Resource file : new PathMatchingResourcePatternResolver()
                .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
            all.append(file.getContentAsString(StandardCharsets.UTF_8));
        }
        assertThat(all)
                .contains("The store of the locks", "\"coordkit.ids\"", "\"coordkit.schema\"", "\"app:redis\"")
                .contains("<tag>.runway: How far ahead", "<name>.jdbc-url: A database", "\"coordkit.tcc.participants\"")
                .containsPattern("\"coordkit.locks.ttl\"[^}]*\"defaultValue\": \"30s\"");
    }
}
