package examples.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of docs/contributors/manual.md. */
class ManualTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Path CONTENTS = DOCS.resolve("README.md");

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.startsWith(DOCS.resolve("contributors")) && !file.equals(CONTENTS))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everySnippet_isCutFromAnExampleThatThePageLinksTo(Path page) throws IOException {
        List<String> examples = new ArrayList<>();
        for (String link : matches("\\]\\(([^)]*/src/(?:main|test)/java/[^)]*(?<!Test)\\.java)\\)", page)) {
            examples.add(withoutLayout(Files.readString(page.resolveSibling(link))));
        }
        assertThat(snippets(page))
                .filteredOn(snippet -> examples.stream().noneMatch(each -> each.contains(withoutLayout(snippet))))
                .as("snippets of %s that are in none of its linked examples", page)
                .isEmpty();
    }

    @Test
    void everyPage_isInTheContents() throws IOException {
        assertThat(matches("(?m)^- \\[.+?\\]\\((.+?)\\)", CONTENTS).stream().map(DOCS::resolve))
                .containsAll(pages());
    }

    @Test
    void earlierReleases_areOnlyOnThePageOnUpgrades() throws IOException {
        List<Path> naming = new ArrayList<>();
        for (Path page : pages()) {
            if (!matches("(?i)\\b(first|second|third|earlier|older)\\s+releases?\\b", page)
                    .isEmpty()) {
                naming.add(page);
            }
        }
        assertThat(naming).containsExactly(DOCS.resolve("production/upgrades.md"));
    }

    @Test
    void theMapForContributors_leadsIntoEveryModule() throws IOException {
        assertThat(matches("\\]\\(../../([^)]+?)/(?:src/|pom\\.xml)", DOCS.resolve("contributors/code-map.md")))
                .containsAll(matches("<module>(.+?)</module>", Path.of("../pom.xml")));
    }

    /** Returns the Java blocks of a page, in order. */
    static List<String> snippets(Path page) throws IOException {
        return matches("(?s)```java\n(.*?)```", page);
    }

    /** Removes empty lines, indentation and the alignment of comments. Only whole lines can match the result. */
    static String withoutLayout(String code) {
        return code.lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .filter(line -> !line.isEmpty())
                .collect(joining("\n", "\n", "\n"));
    }

    private static List<String> matches(String pattern, Path page) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(page))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
