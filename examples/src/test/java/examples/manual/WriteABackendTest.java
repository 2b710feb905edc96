package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockGuarantee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The sources that docs/contributors/write-a-backend.md shows are those compiled here. */
class WriteABackendTest {
    private static final Path DOCUMENT = Path.of("../docs/contributors/write-a-backend.md");
    private static final Path SOURCES = Path.of("src/test/java/examples/backend");

    /** The lines for a JUnit tag. The page leaves them out, because tags only matter to our own build. */
    private static final Pattern TAG = Pattern.compile("(?m)^(import .*\\.Tag;|@Tag\\(.*)\n");

    @Test
    void theSourcesShownAreThoseCompiledHere() throws IOException {
        List<String> shown = ManualTest.snippets(DOCUMENT);
        assertThat(shown).hasSize(2);
        String contract = Files.readString(SOURCES.resolve("JdbcOnMariaDbTest.java"));
        assertThat(shown.get(0)).isEqualTo(TAG.matcher(contract).replaceAll(""));
        String servers = Files.readString(SOURCES.resolve("../manual/ServersExampleTest.java"));
        assertThat(ManualTest.withoutLayout(servers)).contains(ManualTest.withoutLayout(shown.get(1)));
    }

    @Test
    void itSaysOfEachGuaranteeWhatTheKitDoesWithoutIt() throws IOException {
        assertThat(Files.readString(DOCUMENT))
                .contains(List.of(LockGuarantee.values()).stream()
                        .map(each -> "`" + each + "`")
                        .toList());
    }
}
