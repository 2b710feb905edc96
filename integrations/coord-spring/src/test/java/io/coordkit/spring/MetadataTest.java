package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.internal.DeclaredSettings;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** The page on settings, the typed properties and the metadata for editors agree with the declared settings. */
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
    void typedProperties_haveTheKeysAndTypesOfThePage() {
        assertThat(keys("coordkit", CoordkitProperties.class))
                .isNotEmpty()
                .isSubsetOf(DeclaredSettings.all().entrySet().stream()
                        .map(row -> row.getKey() + " " + SettingsPage.javaType(row.getValue()))
                        .toList());
    }

    /** The keys below a type and their types, with a name such as {@code <tag>} where the application chooses one. */
    private static Stream<String> keys(String prefix, Type type) {
        if (type instanceof ParameterizedType map && map.getRawType() == Map.class) {
            return keys(prefix + (prefix.endsWith(".ids") ? ".<tag>" : ".<name>"), map.getActualTypeArguments()[1]);
        }
        return type instanceof Class<?> part && part.isRecord()
                ? Arrays.stream(part.getRecordComponents())
                        .flatMap(each -> keys(prefix + "." + dashed(each.getName()), each.getGenericType()))
                : Stream.of(prefix + " " + type.getTypeName());
    }

    private static String dashed(String name) {
        return name.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    /** Editors show this Javadoc, because the metadata has no place for these keys. */
    @ParameterizedTest
    @CsvSource({"Ids, coordkit.ids.<tag>.", "Database, coordkit.two-phase.databases.<name>."})
    void javadocOfNamedParts_quotesThePage(String part, String prefix) throws IOException {
        String source = Files.readString(
                ROOT.resolve("integrations/coord-spring/src/main/java/io/coordkit/spring/CoordkitProperties.java"));
        int end = source.indexOf("public record " + part + "(");
        String javadoc = source.substring(source.lastIndexOf("/**", end), end).replaceAll("\\s+\\*/?\\s+", " ");
        Matcher parameter = Pattern.compile("@param (\\w+) ([^@]+)").matcher(javadoc);
        assertThat(parameter.results())
                .isNotEmpty()
                .allSatisfy(found -> assertThat(DeclaredSettings.all().get(prefix + dashed(found.group(1))))
                        .extracting(SettingsPage::description)
                        .asString()
                        .as(
                                "docs/reference/settings.md; copy its first sentence to @param %s of %s",
                                found.group(1), part)
                        .startsWith(found.group(2).strip()));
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
                .containsPattern("\"coordkit.locks.ttl\"[^}]*\"defaultValue\": \"30s\"");
    }
}
