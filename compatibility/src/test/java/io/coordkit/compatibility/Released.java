package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.internal.ReleasedJars;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Locates the jars and the data of the releases, and builds class paths. */
final class Released {
    /** The commit of release 1. */
    static final String FIRST = "4436835";

    /** The commit of release 2. */
    static final String SECOND = "fa806adb";

    /** The commit of release 3. */
    static final String THIRD = "e350e18e";

    /** The commit of release 4. */
    static final String FOURTH = "5277d40a";

    /** The commit of release 5. */
    static final String FIFTH = "1d5e86ec";

    /** The commit of release 6. */
    static final String SIXTH = "3f231660";

    /** The commit of release 7. */
    static final String SEVENTH = "691c3699";

    /** The commit of release 8. */
    static final String EIGHTH = "3520b9a2";

    static final String LAST = EIGHTH;

    static final List<String> ALL = List.of(FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH);

    /** The releases with jars of their modules. The third, fifth and sixth take part only in full runs. */
    static final List<String> WITH_JARS = TestSize.isFull() ? since(SECOND) : List.of(SECOND, FOURTH, LAST);

    private static final Path HOME = Path.of("released").toAbsolutePath();
    private static final Set<String> TEST_CODE = Set.of("compatibility", "product-tests");
    private static final Pattern MODULE = Pattern.compile(".*[/\\\\]([a-z0-9-]+)[/\\\\]target[/\\\\][^/\\\\]+");
    private static final Pattern INSTALLED =
            Pattern.compile(".*[/\\\\]io[/\\\\]coordkit[/\\\\]([a-z0-9-]+)[/\\\\][^/\\\\]+[/\\\\][^/\\\\]+\\.jar");

    private Released() {}

    /** This release and all later ones. */
    static List<String> since(String release) {
        return ALL.subList(ALL.indexOf(release), ALL.size());
    }

    /** This release and all later ones, each with every {@link Database}. */
    static List<Arguments> databasesSince(String first) {
        return since(first).stream()
                .flatMap(release -> Stream.of(Database.values()).map(kind -> Arguments.of(release, kind)))
                .toList();
    }

    /** A file or directory that a release has stored. */
    static Path data(String release, String name) {
        return HOME.resolve("data").resolve(release).resolve(name);
    }

    /** The released jars of the modules on the class path of this process. */
    static List<Path> jars(String release) {
        return entries().map(entry -> jar(release, entry)).filter(Files::exists).toList();
    }

    /** The class path of this process, with the released jar instead of each module. */
    static String classPath(String release) {
        return classPath(release, module -> true);
    }

    /** The class path for one of several processes, so that any three in a row have different versions. */
    static String classPathInTurn(int process) {
        return switch (process % 3) {
            case 0 -> classPath(SECOND);
            case 1 -> System.getProperty("java.class.path");
            default -> classPath(TestSize.isFull() ? THIRD : LAST);
        };
    }

    /** The class path of this process, with the released jar instead of the sample only. */
    static String classPathOfSample(String release) {
        return classPath(release, "samples"::equals);
    }

    /** A module without a jar in that release is left out, so that current code never passes for released code. */
    static String classPath(String release, Predicate<String> replaced) {
        return entries()
                .flatMap(entry -> isProduct(module(entry)) && replaced.test(module(entry))
                        ? Stream.of(jar(release, entry)).filter(Files::exists).map(Path::toString)
                        : Stream.of(entry))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static boolean isProduct(String module) {
        return !module.isEmpty() && !TEST_CODE.contains(module);
    }

    private static Stream<String> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
    }

    private static Path jar(String release, String entry) {
        return ReleasedJars.of(release).resolve(module(entry) + ".jar");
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
