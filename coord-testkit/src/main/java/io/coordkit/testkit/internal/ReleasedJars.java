package io.coordkit.testkit.internal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the last release as {@code scripts/released-jars} provides it, for the tests and benchmarks of Coordkit's own
 * build. The working directory must be a top-level module.
 */
public final class ReleasedJars {
    private static final Pattern MODULE = Pattern.compile(".*[/\\\\]([a-z0-9-]+)[/\\\\]target[/\\\\][^/\\\\]+");
    private static final Pattern INSTALLED =
            Pattern.compile(".*[/\\\\]io[/\\\\]coordkit[/\\\\]([a-z0-9-]+)[/\\\\][^/\\\\]+[/\\\\][^/\\\\]+\\.jar");

    private ReleasedJars() {}

    /**
     * Returns the folder that has a jar for each module, and the release's files in {@code source}.
     *
     * @throws IllegalStateException if the folder is missing
     */
    public static Path folder() {
        Path folder = Path.of("../target/released").toAbsolutePath().normalize();
        if (!Files.isDirectory(folder.resolve("source"))) {
            throw new IllegalStateException("The last release is not in " + folder + ". Run scripts/released-jars");
        }
        return folder;
    }

    /**
     * Returns the class path of this process, with the released jar instead of each module. Tests stay as they are. A
     * module without a jar in that release is left out, so that current code never passes for released code.
     */
    public static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .flatMap(ReleasedJars::replace)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> replace(String entry) {
        String module = module(entry);
        if (module.isEmpty() || entry.endsWith("test-classes") || entry.endsWith("-tests.jar")) {
            return Stream.of(entry);
        }
        return Stream.of(folder().resolve(module + ".jar"))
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
