package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Relative links in all Markdown files lead to a file that exists, and to a heading in it. */
class DocumentLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern CODE = Pattern.compile("(?ms)^\\s*```.*?^\\s*```|`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *$");
    private static final Pattern FENCED = Pattern.compile("(?ms)^\\s*```.*?^\\s*```");
    private static final Pattern PAGE_NAMED = Pattern.compile("(docs/[a-z0-9/-]+\\.md)(?:#([a-z0-9-]+))?");
    private static final Pattern EXPLICIT_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"></a>");

    @Test
    void everyRelativeLink_leadsSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : files(".md")) {
            String text = CODE.matcher(Files.readString(document)).replaceAll("");
            for (MatchResult link : LINK.matcher(text).results().toList()) {
                Path target = link.group(1).isEmpty()
                        ? document
                        : document.resolveSibling(link.group(1)).normalize();
                String anchor = link.group(2);
                if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
                    broken.add(ROOT.relativize(document) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everySectionThatAMessageOrCommentNames_exists() throws IOException {
        List<MatchResult> named = new ArrayList<>();
        for (Path source : files(".java")) {
            if (source.toString().contains("/src/main/java/")) {
                PAGE_NAMED.matcher(Files.readString(source)).results().forEach(named::add);
            }
        }
        assertThat(named).isNotEmpty().allSatisfy(link -> {
            Path page = ROOT.resolve(link.group(1));
            assertThat(page).exists();
            if (link.group(2) != null) {
                assertThat(anchors(page)).as(link.group(1)).contains(link.group(2));
            }
        });
    }

    /** Leaves out what the build has written, such as the files of the last release. */
    private static List<Path> files(String ending) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .filter(file -> Stream.of("target", "node_modules")
                            .noneMatch(name -> ROOT.relativize(file).toString().contains(name + "/")))
                    .toList();
        }
    }

    /** The anchors that GitHub gives to the headings of a document, and those that outlast a renamed heading. */
    static Set<String> anchors(Path document) throws IOException {
        Set<String> anchors = new HashSet<>();
        Map<String, Integer> repeats = new HashMap<>();
        String text = FENCED.matcher(Files.readString(document)).replaceAll("");
        for (MatchResult heading : HEADING.matcher(text).results().toList()) {
            String anchor = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("\\]\\([^)]*\\)", "")
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            int repeat = repeats.merge(anchor, 1, Integer::sum) - 1;
            anchors.add(repeat == 0 ? anchor : anchor + "-" + repeat);
        }
        EXPLICIT_ANCHOR.matcher(text).results().forEach(explicit -> anchors.add(explicit.group(1)));
        return anchors;
    }
}
