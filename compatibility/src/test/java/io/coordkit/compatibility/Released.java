package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.linesOf;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.internal.ReleasedJars;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Locates the data of each release by its number, and builds the class path of the last one. */
final class Released {
    private static final Path HOME = Path.of("released").toAbsolutePath();
    private static final List<String> COMMITS = linesOf(HOME.resolve("commits.txt"));

    static final int LAST = COMMITS.size();
    static final List<Integer> ALL = since(1);

    private static final Set<String> TEST_CODE = Set.of("compatibility", "product-tests");
    private static final Pattern MODULE = Pattern.compile(".*[/\\\\]([a-z0-9-]+)[/\\\\]target[/\\\\][^/\\\\]+");
    private static final Pattern INSTALLED =
            Pattern.compile(".*[/\\\\]io[/\\\\]coordkit[/\\\\]([a-z0-9-]+)[/\\\\][^/\\\\]+[/\\\\][^/\\\\]+\\.jar");

    private Released() {}

    private static List<Integer> since(int first) {
        return IntStream.rangeClosed(first, LAST).boxed().toList();
    }

    /** This release and all later ones, each with every {@link Database}. */
    static List<Arguments> databasesSince(int first) {
        return since(first).stream()
                .flatMap(release -> Stream.of(Database.values()).map(kind -> Arguments.of(release, kind)))
                .toList();
    }

    /** A file or directory that a release has stored. */
    static Path data(int release, String name) {
        return HOME.resolve("data").resolve(COMMITS.get(release - 1)).resolve(name);
    }

    /**
     * The class path of this process, with the last release's jar instead of each module. A module without a jar in that
     * release is left out, so that current code never passes for released code.
     */
    static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .flatMap(Released::replace)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The class path for one of several processes, which are released and current in turn. */
    static String classPathInTurn(int process) {
        return process % 2 == 0 ? classPath() : System.getProperty("java.class.path");
    }

    private static Stream<String> replace(String entry) {
        String module = module(entry);
        if (module.isEmpty() || TEST_CODE.contains(module)) {
            return Stream.of(entry);
        }
        return Stream.of(ReleasedJars.folder().resolve(module + ".jar"))
                .filter(Files::exists)
                .map(Path::toString);
    }

    /** The module of a class path entry; empty for a library. */
    private static String module(String entry) {
        for (Pattern pattern : new Pattern[] {INSTALLED, MODULE}) {
            Matcher matcher = pattern.matcher(entry);
            if (matcher.matches()) {
                return matcher.group(1);
            }
        }
        return "";
    }
}
