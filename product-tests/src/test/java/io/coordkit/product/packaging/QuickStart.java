package io.coordkit.product.packaging;

import static io.coordkit.product.packaging.OutsideBuilds.ROOT;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A quick start, as a guide prints it.
 *
 * @param name the class of the program
 * @param dependencies the elements for a POM
 */
record QuickStart(String name, String dependencies, String program, String output) {
    private static final Pattern BLOCKS = Pattern.compile(
            "(?ms)^#+ Quick start.*?```xml\n(.*?)```.*?```sh\n.*?```java\n(.*?public class (\\w+).*?)```"
                    + ".*?```text\n(.*?)```");

    /** The guides name servers at their usual ports, which a test must not use. */
    private static final Pattern ADDRESS =
            Pattern.compile("jdbc:mysql://localhost:3306/\\w+\\?user=root&password=secret|localhost:[0-9]+");

    /** The JDK's logger prints the time and the source of each entry on a line of its own. */
    private static final String INFO_LINES = "(?:(?:INFO: .*|.* [0-9]+:[0-9:]+.[AP]M .*)\n)*";

    static List<QuickStart> of(Path guide) throws IOException {
        return BLOCKS.matcher(Files.readString(guide))
                .results()
                .map(found -> new QuickStart(found.group(3), found.group(1), found.group(2), found.group(4)))
                .toList();
    }

    /** The program's file in the repository. */
    Path file() {
        return ROOT.resolve("examples/quickstart/src/main/java/" + name + ".java");
    }

    /** Returns the program with a new server in place of each address. */
    String programOn(Supplier<String> newAddress) {
        assertThat(ADDRESS.matcher(program).replaceAll("")).doesNotContain("localhost", "127.0.0.1");
        return ADDRESS.matcher(program).replaceAll((MatchResult _) -> Matcher.quoteReplacement(newAddress.get()));
    }

    /**
     * Matches the output line by line. Fencing tokens and Snowflake IDs differ from run to run. The guide may leave out log
     * lines of the level INFO, but no warning. It may shorten a line.
     */
    String outputPattern() {
        return output.lines()
                .map(line -> Pattern.quote(line)
                        .replaceAll("(?<=token |Event )[0-9]+", "\\\\E[1-9][0-9]*\\\\Q")
                        .replace("\u2026", "\\E.*\\Q"))
                .collect(joining("\n" + INFO_LINES, INFO_LINES, "\n" + INFO_LINES));
    }

    @Override
    public String toString() {
        return name;
    }
}
