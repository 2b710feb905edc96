package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The main classes of the library, its tools and the shop. They are read from the modules' build folders, because not
 * all modules fit on one class path. Build the whole project first.
 */
final class MainCode {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(?!benchmarks|examples)(.+)</module>");

    static final JavaClasses CLASSES = new ClassFileImporter().importPaths(classFolders());

    /** Those of the library modules on the class path. A second import would take much time and memory. */
    static final JavaClasses LIBRARY = CLASSES.that(
                    JavaClass.Predicates.resideOutsideOfPackages("io.coordkit.testkit..", "io.coordkit.samples.."))
            .that(DescribedPredicate.describe(
                    "on the class path",
                    type -> MainCode.class.getResource("/" + type.getName().replace('.', '/') + ".class") != null));

    private MainCode() {}

    private static List<Path> classFolders() {
        try {
            List<Path> folders = MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                    .results()
                    .map(module -> ROOT.resolve(module.group(1)))
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .map(module -> module.resolve("target/classes"))
                    .toList();
            assertThat(folders)
                    .as("All modules must be built. Run: ./mvnw compile")
                    .isNotEmpty()
                    .allMatch(folder -> Files.isDirectory(folder.resolve("io")));
            return folders;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each use of one of these classes by another one. */
    static Stream<Dependency> uses() {
        return CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> CLASSES.contain(use.getTargetClass().getName()));
    }

    /** Returns a name such as {@code sql-client}. */
    static String moduleOf(JavaClass type) {
        return type.getSource().orElseThrow().getUri().getPath().replaceFirst(".*/([^/]+)/target/classes/.*", "$1");
    }

    /** Returns the package without the prefix {@code io.coordkit.} that all but the top one have. */
    static String packageOf(JavaClass type) {
        return type.getPackageName().replace("io.coordkit.", "");
    }
}
