package examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The first pages that users read show only code from the examples. */
class PagesTest {
    private static final Path SOURCES = Path.of("src/main/java/examples");
    private static final Path README = Path.of("../README.md");

    @Test
    void theSnippetsOfTheReadme_areCutFromTheFacadeExample() throws IOException {
        String example = withoutIndentation(Files.readString(SOURCES.resolve("Facade.java")));
        assertThat(matches("(?s)```java\n(.*?)```", README))
                .isNotEmpty()
                .allSatisfy(snippet -> assertThat(example).contains(withoutIndentation(snippet)));
    }

    private static String withoutIndentation(String code) {
        return code.replaceAll("(?m)^ +", "");
    }

    @Test
    void theBuildFilesOfTheManual_nameThisVersion() throws IOException {
        String version =
                matches("<version>(.+?)</version>", Path.of("../pom.xml")).get(0);
        assertThat(matches("coord-bom(?::|</artifactId>\\s+<version>)([^\"<]+)", Path.of("../docs/start/install.md")))
                .containsExactly(version, version);
        assertThat(matches("<version>(.+?)</version>", README)).containsExactly(version);
    }

    @Test
    void everyExample_isShortAndListed() throws IOException {
        try (Stream<Path> files = Files.list(SOURCES)) {
            assertThat(files.filter(file -> !file.endsWith("package-info.java")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        assertThat(Files.readAllLines(file)).hasSizeLessThanOrEqualTo(150);
                        assertThat(Files.readString(Path.of("README.md"))).contains("/" + file.getFileName() + ")");
                    });
        }
    }

    private static List<String> matches(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
