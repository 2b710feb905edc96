package io.coordkit.product.packaging;

import static io.coordkit.product.packaging.OutsideBuilds.ROOT;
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
    private static final Pattern ADDRESS = Pattern.compile("jdbc:postgresql://localhost[^\"]*|localhost:[0-9]+");

    static List<QuickStart> of(String guide) throws IOException {
        return BLOCKS.matcher(Files.readString(ROOT.resolve("docs/guides/" + guide)))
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
        return ADDRESS.matcher(program).replaceAll((MatchResult unused) -> Matcher.quoteReplacement(newAddress.get()));
    }

    /** Matches the output line by line. Fencing tokens and Snowflake IDs differ from run to run. */
    String outputPattern() {
        return Pattern.quote(output).replaceAll("(?<=token |Event )[0-9]+", "\\\\E[1-9][0-9]*\\\\Q");
    }

    @Override
    public String toString() {
        return name;
    }
}
