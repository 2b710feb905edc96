package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * docs/reference/settings.md lists every key that the code reads, and no other. Keys are compared part by part, for the code
 * reads {@code coordkit.tcc.log} as {@code below("tcc")} and {@code text("log")}.
 */
class SettingsPageTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern KEY_SHOWN = Pattern.compile("(?m)(?:^\\||\\G,) `coordkit\\.([^`]+)`");
    private static final Pattern KEY_READ = Pattern.compile(
            "(?:\\.(?:text|requireText|duration|integer|number|flag|choices?|below)\\(\\s*|keyStart \\+ )\"([a-z-]*[a-z])\"");

    /** The code that connects to a store reads its keys with and without these beginnings. */
    private static final Pattern KEY_START =
            Pattern.compile("^(worker-)?(sentinel-)?(?=user|password|ca$|keystore|client|key-prefix)");

    private static final Pattern PART = Pattern.compile("[a-z-]+");

    /** Modules and keys that belong together. */
    private enum Area {
        LOCKS("lock-|coord-memory", "locks"),
        IDS("id-", "ids"),
        TRANSACTIONS("txn-", "tcc|two-phase|sagas|outbox|participants");

        private final Pattern modules;
        private final Pattern keys;

        Area(String modules, String keys) {
            this.modules = Pattern.compile("(" + modules + ").*");
            this.keys = Pattern.compile("(" + keys + ")\\..*");
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyKeyRead_isShown_andEveryKeyShown_isRead(Area area) throws IOException {
        Set<String> shown = shown(area);
        Set<String> readByModules = read(module -> area.modules.matcher(module).matches());
        Set<String> readByAll = read(SettingsPageTest::isShared);
        readByAll.addAll(readByModules);
        assertThat(shown).as("keys in docs/reference/settings.md").containsAll(readByModules);
        assertThat(readByAll).as("keys that the code reads").containsAll(shown);
    }

    @Test
    void everyKeyReadByTheApi_isShown() throws IOException {
        Set<String> shown = new TreeSet<>();
        for (Area area : Area.values()) {
            shown.addAll(shown(area));
        }
        assertThat(shown).containsAll(read(SettingsPageTest::isShared));
    }

    private static boolean isShared(String module) {
        return module.equals("coord-api") || module.endsWith("-client");
    }

    private static Set<String> shown(Area area) throws IOException {
        return KEY_SHOWN
                .matcher(Files.readString(ROOT.resolve("docs/reference/settings.md")))
                .results()
                .map(match -> match.group(1))
                .filter(area.keys.asMatchPredicate())
                .flatMap(key -> Arrays.stream(key.split("\\.")))
                .filter(PART.asMatchPredicate())
                .map(key -> KEY_START.matcher(key).replaceFirst(""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> read(Predicate<String> modules) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT, 2)) {
            List<Path> sources = all.filter(
                            module -> modules.test(module.getFileName().toString()))
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
            return sources.stream().flatMap(SettingsPageTest::keysIn).collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static Stream<String> keysIn(Path sources) {
        try (Stream<Path> files = Files.walk(sources)) {
            return files
                    .filter(file -> file.toString().endsWith(".java"))
                    .map(SettingsPageTest::text)
                    .filter(text -> text.contains("Settings"))
                    .flatMap(text -> KEY_READ.matcher(text).results())
                    .map(match -> KEY_START.matcher(match.group(1)).replaceFirst(""))
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
