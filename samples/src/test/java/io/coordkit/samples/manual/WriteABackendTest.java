package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockGuarantee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The sources that docs/contributors/write-a-backend.md shows are those compiled here, and as long as it says. */
class WriteABackendTest {
    private static final Path DOCUMENT = Path.of("../docs/contributors/write-a-backend.md");
    private static final Path SOURCES = Path.of("src/test/java/io/coordkit/samples/backend");
    private static final List<String> SHOWN =
            List.of("JdbcLockBackend.java", "JdbcLockProvider.java", "JdbcOnMariaDbTest.java");

    /** The lines for a JUnit tag. The page leaves them out, because tags only matter to our own build. */
    private static final Pattern TAG = Pattern.compile("(?m)^(import .*\\.Tag;|@Tag\\(.*)\n");

    @Test
    void theSourcesShownAreThoseCompiledHere() throws IOException {
        List<String> shown = ManualTest.snippets(DOCUMENT);
        assertThat(shown).hasSize(SHOWN.size() + 1);
        for (int i = 0; i < SHOWN.size(); i++) {
            String source = Files.readString(SOURCES.resolve(SHOWN.get(i)));
            assertThat(shown.get(i))
                    .as(SHOWN.get(i))
                    .isEqualTo(TAG.matcher(source).replaceAll(""));
        }
        String servers = Files.readString(SOURCES.resolve("../manual/ServersExampleTest.java"));
        assertThat(ManualTest.withoutLayout(servers)).contains(ManualTest.withoutLayout(shown.get(SHOWN.size())));
    }

    @Test
    void theyAreAsLongAsItSays() throws IOException {
        String text = Files.readString(DOCUMENT);
        for (String source : SHOWN.subList(0, 2)) {
            List<String> lines = Files.readAllLines(SOURCES.resolve(source));
            long code = lines.stream()
                    .map(String::strip)
                    .filter(WriteABackendTest::isCode)
                    .count();
            assertThat(text)
                    .contains(
                            String.format(Locale.ROOT, "`%s`: %d lines, %d of them code", source, lines.size(), code));
        }
    }

    @Test
    void itSaysOfEachGuaranteeWhatTheKitDoesWithoutIt() throws IOException {
        assertThat(Files.readString(DOCUMENT))
                .contains(List.of(LockGuarantee.values()).stream()
                        .map(each -> "`" + each + "`")
                        .toList());
    }

    /** Neither blank nor a comment, a package or an import. */
    private static boolean isCode(String line) {
        return !line.isEmpty()
                && List.of("/*", "*", "//", "package ", "import ").stream().noneMatch(line::startsWith);
    }
}
