package io.coordkit.ctl.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.DeclaredSettings;
import io.coordkit.config.internal.DurationParser;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Properties of the parsers, for random input. */
class ParsersTest {
    private static final int ROUNDS = TestSize.of(300, 30_000);
    private static final int ROUNDS_OF_LOADER = TestSize.of(300, 3_000);

    private final Random random = new Random(TestSize.seed(ParsersTest.class));

    private String text(String... pieces) {
        return Stream.generate(() -> pieces[random.nextInt(pieces.length)])
                .limit(random.nextInt(12))
                .collect(Collectors.joining());
    }

    private static ConfigSources sources(ConfigSource only) {
        return new ConfigSources(List.of(only), List.of());
    }

    @Test
    void everyKeyForAStore_isFoundInAllSpellings() {
        List<String> keys = DeclaredSettings.all().keySet().stream()
                .map(key -> key.replaceAll("<\\w+>", "eu-main"))
                .filter(key -> key.matches("coordkit\\.(key-prefix|schema|(locks|ids|tcc|two-phase)\\..*)"))
                .filter(key -> key.matches(".*(uri|url|log|store|user|password|file|prefix|schema|ca|ttl|home|layout)"))
                .filter(key -> !key.contains(".endpoints."))
                .toList();

        assertThat(keys).hasSizeGreaterThan(50).allSatisfy(key -> {
            String camel = Pattern.compile("-(\\w)")
                    .matcher(key)
                    .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
            assertThat(RelaxedKeys.ofProperty(camel, List.of(key))).isEqualTo(key);
            assertThat(RelaxedKeys.ofProperty(key.replace('-', '_'), List.of(key)))
                    .isEqualTo(key);
            assertThat(RelaxedKeys.ofVariable(RelaxedKeys.variable(key), List.of()))
                    .contains(key);
            assertThat(RelaxedKeys.ofVariable(RelaxedKeys.variable(key.replace("-", "")), List.of(key)))
                    .contains(key);
        });
    }

    @Test
    void variableForTheName_addsNoKey() {
        assertThat(RelaxedKeys.ofVariable("COORDKIT_NAME", List.of())).isEmpty();
    }

    @Test
    void durations_meanTheSameInAllForms() {
        for (int i = 0; i < ROUNDS; i++) {
            int minutes = random.nextInt(100_000);
            Duration time = Duration.ofMinutes(minutes);
            assertThat(List.of(minutes + "m", minutes * 60 + "S", time.toString(), "" + time.toMillis()))
                    .allSatisfy(
                            text -> assertThat(DurationParser.ofSetting(text)).contains(time));
            String other = text("9", "999999999", "d", "ms", "P", "T", "-", ".");
            assertThat(catchThrowable(() -> DurationParser.ofSetting(other))).isNull();
        }
        assertThat(DurationParser.withUnit("30")).isEmpty();
    }

    @Test
    void yamlValues_areReadAsTheyWereWritten() {
        for (int i = 0; i < ROUNDS; i++) {
            String value = text("a", "0", "7", " ", ": ", "#", "'", "\"", "\\", "ü", "null", "*", "@", "\n");
            String yaml = new Yaml().dumpAsMap(Map.of("a", Map.of("b", List.of(value))));
            assertThat(YamlDocuments.parse("file", yaml)).containsExactly(Map.of("a.b[0]", value));
        }
    }

    @Test
    void properties_areReadAsTheJdkReadsThem() throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            String line = "key=a" + text("a", "\\", "\\\\", "ü", "€", "😀", "$1", " ", "=", "\\t") + "z\r\n";
            Properties expected = new Properties();
            expected.load(new StringReader(line));
            assertThat(SettingFile.properties("file", line))
                    .containsExactly(Map.of("key", expected.getProperty("key")));
        }
    }

    @Test
    void textThatLooksLikeAVariableOfMaven_isNotChanged() {
        String yaml = """
                variable: @project.version@ # not replaced yet
                plain: x - @a@
                single: 'x: @a@ #1'
                "x: @a@ #1": "x: @a@ #2"
                block: |-
                  x: @a@
                """;

        assertThat(YamlDocuments.parse("file", yaml))
                .containsExactly(Map.of(
                        "variable", "@project.version@",
                        "plain", "x - @a@",
                        "single", "x: @a@ #1",
                        "x: @a@ #1", "x: @a@ #2",
                        "block", "x: @a@"));
    }

    @Test
    void placeholder_givesTheValueOrElseItsDefault() {
        for (int i = 0; i < ROUNDS; i++) {
            String value = text("a", ":", "/", "{b}", "$ ", "=");
            ConfigSources sources = sources(ConfigSource.shared("variable", Map.of("MY_NAME", value), true));
            assertThat(sources.resolve("key", "<${my.name:x}|${none:" + value + "}|\\${kept}>"))
                    .isEqualTo("<" + value + "|" + value + "|${kept}>");
        }
        ConfigSources circle = sources(ConfigSource.of("file", Map.of("a", "${b}", "b", "${a}")));
        assertThatThrownBy(() -> circle.get("a")).hasMessageContaining("circle");
    }

    private static void load(String key, String value) {
        ConfigFiles.load(List.of(), List.of(ConfigSource.of("command line", Map.of(key, value))), Set.of(), false);
    }

    @Test
    void anyText_isReadOrRefusedClearly() {
        for (int i = 0; i < ROUNDS_OF_LOADER; i++) {
            String yaml =
                    text("a", ": ", "\n", " ", "- ", "&x ", "*x", "<<", "[", "}", "{", "!!int ", "---", "\t", "? ");
            String value = text("${", "}", ":", "a", "\\", "{");
            String profiles = text("a", "b", " ", "!", "&", "|", "(", ")");
            String name = "coordkit" + text("_", ".", "ids", "two_phase", "databases", "floor", "[", "]", "user");
            String location =
                    text("optional:", "file:", "classpath:", "none/", "*", "a", ".", "[", "[.yml]", ";", "\0");
            Stream.<Runnable>of(
                            () -> YamlDocuments.parse("file", yaml),
                            () -> sources(ConfigSource.of("file", Map.of("a", value)))
                                    .get("a"),
                            () -> load("spring.profiles.active", profiles),
                            () -> ApplicationSettings.read(
                                            List.of(), null, null, List.of(), List.of(), Map.of(name, "x"))
                                    .part("ids"),
                            () -> OverridingSources.of(
                                    Map.of(), Map.of("SPRING_APPLICATION_JSON", "{" + yaml), Set.of()),
                            () -> load("spring.config.import", location))
                    .map(parser -> catchThrowable(parser::run))
                    .filter(failure -> failure != null)
                    .forEach(failure -> assertThat(failure).isInstanceOf(ConfigurationException.class));
        }
    }
}
