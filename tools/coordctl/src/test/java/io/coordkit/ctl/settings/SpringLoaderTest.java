package io.coordkit.ctl.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.support.SpringApplicationJsonEnvironmentPostProcessor;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Random files, imports, profiles and variables, read by coordctl and by Spring Boot without coordctl's callbacks. */
@Tag("slow")
@Tag("extended")
@Timeout(1800) // for the rounds at full size
class SpringLoaderTest {
    private static final int ROUNDS = TestSize.of(25, 1_000);
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(i -> "shop.k" + (char) ('a' + i)).toList();
    private static final List<String> IMPORTED = List.of(
            "a.yml",
            "a-eu.yml",
            "a-prod.yml",
            "b.properties",
            "b-prod.properties",
            "c.yml",
            "c-eu.yml",
            "hinted",
            "site/application.yml",
            "site/application.properties",
            "site/application-prod.yml",
            "many/1/d.yml",
            "many/2/d.yml",
            "application-prod.yml",
            "application-eu.properties",
            "application-default.yml");
    private static final List<String> NEARBY = List.of(
            "application.properties",
            "config/application.yml",
            "config/application-prod.yml",
            "config/x/application.yml");

    private final Random random = new Random(TestSize.seed(SpringLoaderTest.class));
    private final Map<String, String> written = new TreeMap<>();

    @Test
    void importsProfilesAndVariables_giveTheSameValues(@TempDir Path folder) throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            Path home = layout(folder.resolve("r" + i), List.of());
            Map<String, String> variables = variables(home);
            StandardEnvironment spring = spring(home, variables);
            ApplicationSettings application = read(home, variables);

            for (String key : KEYS) {
                assertThat(application.property(key))
                        .as("%s with %s and %s", key, variables, written)
                        .isEqualTo(Optional.ofNullable(spring.getProperty(key)));
            }
        }
    }

    @Test
    void filesThatSpringFindsByItself_areRefusedIfTheyChangeAValue(@TempDir Path folder) throws IOException {
        int refused = 0;
        for (int i = 0; i < ROUNDS; i++) {
            Path home = layout(folder.resolve("r" + i), NEARBY);
            Map<String, String> variables = Map.of("SPRING_PROFILES_ACTIVE", pick("prod", "eu,prod"));
            StandardEnvironment spring = spring(home, variables);
            ApplicationSettings application = read(home, variables);

            for (String key : KEYS) {
                try {
                    assertThat(application.property(key))
                            .as("%s with %s and %s", key, variables, written)
                            .isEqualTo(Optional.ofNullable(spring.getProperty(key)));
                } catch (ConfigurationException e) {
                    assertThat(e).hasMessageContainingAll(key, "--config", "--ignore");
                    refused++;
                }
            }
        }
        assertThat(refused).isBetween(1, ROUNDS * KEYS.size() - 1);
    }

    @Test
    void aNullInJson_isRefusedBecauseVersionsOfSpringDiffer(@TempDir Path folder) throws IOException {
        List<Path> files = List.of(Files.writeString(folder.resolve("application.yml"), "shop.kb: file"));
        Map<String, String> variables = Map.of("SPRING_APPLICATION_JSON", "{\"shop\": {\"kb\": null}}");

        assertThatThrownBy(() -> read(folder, variables).property("shop.kb"))
                .hasMessageContainingAll("A null in SPRING_APPLICATION_JSON", "shop.kb", "--ignore 'json-nulls'");
        assertThat(ApplicationSettings.read(files, null, null, List.of(), List.of("json-nulls"), variables)
                        .property("shop.kb"))
                .contains("file");
    }

    private static ApplicationSettings read(Path home, Map<String, String> variables) {
        return ApplicationSettings.read(
                List.of(home.resolve("application.yml")), null, null, List.of(), List.of(), variables);
    }

    private static StandardEnvironment spring(Path home, Map<String, String> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, Map.copyOf(variables)));
        String usual = "optional:file:@/;optional:file:@/config/;optional:file:@/config/*/".replace("@", "" + home);
        environment
                .getPropertySources()
                .addLast(new MapPropertySource("working directory", Map.of("spring.config.location", usual)));
        new SpringApplicationJsonEnvironmentPostProcessor()
                .postProcessEnvironment(environment, new SpringApplication());
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return environment;
    }

    private Map<String, String> variables(Path home) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "SPRING_PROFILES_ACTIVE",
                pick("prod", "eu,prod", "prod,eu"),
                "SPRING_PROFILES_INCLUDE",
                pick("eu", "prod"),
                "SPRING_CONFIG_IMPORT",
                location(home) + "," + location(home),
                "SPRING_CONFIG_ADDITIONAL_LOCATION",
                pick(location(home), "optional:" + home + "/site/;optional:" + home + "/c.yml"),
                "SPRING_APPLICATION_JSON",
                "{\"shop\":\t{\"ka\": \"json\\/\"}}",
                "SHOP_KA",
                "variable"));
        new TreeMap<>(variables)
                .keySet().stream().filter(any -> random.nextBoolean()).forEach(variables::remove);
        return variables;
    }

    private String location(Path home) {
        return "optional:"
                + pick(
                                "file:@/a.yml",
                                "@/b.properties",
                                "file:@/c.yml",
                                "file:@/site/",
                                "file:@/many/*/d.yml",
                                "file:@/hinted[.yaml]",
                                "configtree:@/tree/",
                                "configtree:@/trees/*/")
                        .replace("@", home.toString());
    }

    private Path layout(Path home, List<String> nearby) throws IOException {
        written.clear();
        write(
                home,
                "application.yml",
                document(home, "application.yml", true)
                        + pick("", "spring.profiles.include: eu\n", "spring.profiles.group.prod: eu\n"));
        for (String name : IMPORTED) {
            if (random.nextInt(4) > 0) {
                String second = (name.endsWith(".properties") ? "#---" : "---")
                        + "\nspring.config.activate.on-profile: " + pick("prod", "eu & prod", "default") + "\n"
                        + document(home, name + "#2", true);
                write(home, name, document(home, name, true) + pick("", second));
            }
        }
        for (String name : nearby) {
            if (random.nextBoolean()) {
                write(home, name, document(home, name, false));
            }
        }
        for (String tree : List.of("tree", "trees/1", "trees/2")) {
            write(home, tree + "/" + KEYS.get(random.nextInt(KEYS.size())), tree + "\n");
        }
        return home;
    }

    /** These lines mean the same in YAML and in properties. */
    private String document(Path home, String name, boolean mayImport) {
        StringBuilder text = new StringBuilder("name: x\n");
        KEYS.stream().filter(any -> random.nextInt(4) == 0).forEach(key -> text.append(key + ": " + name + "\n"));
        if (mayImport && random.nextInt(3) > 0) {
            text.append("spring.config.import: " + location(home) + pick("", "," + location(home)) + "\n");
        }
        return text.toString();
    }

    private void write(Path home, String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        Files.writeString(home.resolve(name), text);
        written.put(name, text);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
