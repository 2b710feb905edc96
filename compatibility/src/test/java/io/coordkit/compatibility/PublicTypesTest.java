package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Finds changes that the comparison of jars in the build misses. Record patterns and exhaustive switches in users'
 * programs compile only with the same components, constants and permitted types.
 */
@Tag("compatibility")
class PublicTypesTest {
    /** The records and enums of {@code coord-spring}. Its other classes cannot be loaded without Spring. */
    private static final Pattern WITHOUT_SPRING = Pattern.compile(".*\\.(CoordkitProperties|Locked)(\\$.*)?");

    private static final URLClassLoader BEFORE = new URLClassLoader(
            Stream.of(Released.classPath(Released.LAST).split(File.pathSeparator, -1))
                    .map(entry -> url(Path.of(entry)))
                    .toArray(URL[]::new),
            ClassLoader.getPlatformClassLoader());

    @AfterAll
    static void close() throws IOException {
        BEFORE.close();
    }

    /** The starters are not among them. They have no records, enums or sealed types. */
    static List<Path> jars() {
        return Released.jars(Released.LAST).stream()
                .filter(file -> !file.endsWith("samples.jar"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("jars")
    void publicTypes_haveTheSameParts(Path jar) throws Exception {
        for (String name : classesIn(jar)) {
            Class<?> then = Class.forName(name, false, BEFORE);
            assertThat(then.getProtectionDomain().getCodeSource().getLocation()).isEqualTo(url(jar));
            if (isPublic(then)) {
                Class<?> now = Class.forName(name, false, getClass().getClassLoader());
                assertThat(parts(now)).as(name).isEqualTo(parts(then));
            }
        }
    }

    private static List<String> classesIn(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.stream()
                    .map(entry -> entry.getName().replace('/', '.'))
                    .filter(name -> name.endsWith(".class") && !name.contains(".internal."))
                    .filter(name -> !name.endsWith("-info.class"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .filter(name -> !name.startsWith("io.coordkit.spring.")
                            || WITHOUT_SPRING.matcher(name).matches())
                    .toList();
        }
    }

    private static URL url(Path path) {
        try {
            return path.toUri().toURL();
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private static List<String> parts(Class<?> type) {
        Stream<String> components = type.isRecord()
                ? Arrays.stream(type.getRecordComponents())
                        .map(component -> component.getGenericType() + " " + component.getName())
                : Stream.empty();
        Stream<String> constants = type.isEnum()
                ? Arrays.stream(type.getFields())
                        .filter(field -> field.isEnumConstant())
                        .map(field -> field.getName())
                : Stream.empty();
        Stream<String> permitted = type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .map(Class::getName)
                        .sorted()
                : Stream.empty();
        return Stream.of(components, constants, permitted).flatMap(part -> part).toList();
    }
}
