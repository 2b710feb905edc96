package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.logging.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each ERROR, and each logged "needs attention", names an entry of the runbook that exists. */
class RunbookTest {
    private static final Path ROOT = Path.of("..");
    private static final Set<String> NOT_SHIPPED = Set.of("samples", "examples", "benchmarks", "coord-testkit");

    /** Up to the semicolon that ends the line. Any receiver may be a logger, unless it is the name of a class. */
    private static final Pattern LOG_CALL = Pattern.compile(
            "(?s)(?:\\b(?:[a-z]\\w*|[A-Z_]+)|\\))\\s*(?:\\.|::)"
                    + "(?:(?:error|severe|fatal|warn|warning|info|debug|trace|log)(?:\\((?!\\))|(?=[),;]))"
                    + "|at(?:Error|Warn|Info|Debug|Trace|Level)\\().*?;$",
            Pattern.MULTILINE);

    private static final Pattern ALARM = Pattern.compile(
            "(\\.|::)(error|severe|fatal)\\b(?!\\(\\))|atError|\\b(Level\\.ERROR|SEVERE)\\b|need\\w* attention");
    private static final Pattern POINTER = Pattern.compile("(?si)Runbook\\b.*\\.see\\(\\)");

    /** Calls of other methods with the name {@code error}. */
    private static final List<String> NO_LOGGERS = List.of("branch.error(status.asException());");

    @Test
    void everyNamedEntry_exists() throws IOException {
        List<String> texts = new ArrayList<>(sources(ROOT));
        texts.add(Files.readString(ROOT.resolve("integrations/coord-micrometer/grafana-dashboard.json")));
        Stream.of(Runbook.values()).map(Runbook::see).forEach(texts::add);

        assertThat(DocumentLinksTest.anchors(ROOT.resolve("docs/production/runbook.md")))
                .as("a repeated heading gets a number")
                .noneMatch(anchor -> anchor.endsWith("-1"))
                .containsAll(texts.stream()
                        .flatMap(text -> groups("runbook\\.md#([\\w-]+)", text))
                        .toList());
    }

    @Test
    void everyAlarm_namesAnEntry() throws IOException {
        assertThat(sources(ROOT).stream().flatMap(RunbookTest::alarms))
                .hasSizeGreaterThan(25)
                .filteredOn(POINTER.asPredicate().negate())
                .as("log calls without Runbook.X.see()")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.error(\n\"failed; continuing\", e);",
                "LoggerFactory.getLogger(A.class).error(text);",
                "texts.forEach(logger::error);",
                "log.atError().log(text);",
                "Level level = isBad ? Level.ERROR : Level.WARN;",
                "LOG.severe(text);",
                "log.info(\"{} needs\"\n + \" attention\", id);"
            })
    void everyWayToLogAnAlarm_isFound(String code) {
        assertThat(alarms(code)).isNotEmpty();
    }

    private static Stream<String> alarms(String source) {
        String code = source.replaceAll("\"\\s+\\+ \"", "");
        return Stream.concat(
                        LOG_CALL.matcher(code).results().map(MatchResult::group),
                        groups("(?ms)(Level\\.(?:ERROR|SEVERE)\\b.*?;$)", code))
                .filter(ALARM.asPredicate())
                .filter(call -> !NO_LOGGERS.contains(call));
    }

    /** Returns the main code of a module and of its modules. */
    private static List<String> sources(Path module) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String name : groups("<module>(.+?)</module>", Files.readString(module.resolve("pom.xml")))
                .toList()) {
            if (!NOT_SHIPPED.contains(Path.of(name).getName(0).toString())) {
                sources.addAll(sources(module.resolve(name)));
            }
        }
        Path main = module.resolve("src/main/java");
        if (Files.isDirectory(main)) {
            try (Stream<Path> files = Files.walk(main)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.add(Files.readString(file));
                }
            }
        }
        return sources;
    }

    private static Stream<String> groups(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }
}
