package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.linesOf;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.internal.ReleasedJars;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Locates the data of each release by its number. */
final class Released {
    private static final Path HOME = Path.of("released").toAbsolutePath();
    private static final List<String> COMMITS = linesOf(HOME.resolve("commits.txt"));

    static final int LAST = COMMITS.size();
    static final List<Integer> ALL = since(1);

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

    /** The class path for one of several processes, which are released and current in turn. */
    static String classPathInTurn(int process) {
        return process % 2 == 0 ? ReleasedJars.classPath() : System.getProperty("java.class.path");
    }
}
