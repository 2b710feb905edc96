package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The name of a class leads to one file. Reads the sources, because the tools are not on this class path. */
class ClassNamesTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(?!benchmarks|examples|samples)(.+)</module>");
    private static final Set<String> ALLOWED_TWICE =
            Set.of("HealthAutoConfiguration.java"); // one for each version of Spring Boot

    @Test
    void topLevelClasses_haveDifferentNames() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path folder : sourceFolders()) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.matches("\\w+\\.java"))
                        .forEach(names::add);
            }
        }
        ALLOWED_TWICE.forEach(names::remove);

        assertThat(names).contains("Coordkit.java", "Coordctl.java", "SqlClient.java", "Locked.java");
        assertThat(names)
                .filteredOn(name -> names.indexOf(name) != names.lastIndexOf(name))
                .isEmpty();
    }

    private static List<Path> sourceFolders() throws IOException {
        return MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList();
    }
}
