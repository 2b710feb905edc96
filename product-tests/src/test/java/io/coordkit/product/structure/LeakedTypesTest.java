package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Forbids internal types in the public and protected signatures of public packages. Users compile against such a type,
 * so it could never be renamed. The known leaks are listed in a file.
 */
class LeakedTypesTest {
    private static final Path KNOWN_LEAKS = Path.of("src/test/resources/known-leaks.txt");

    @Test
    void publicSignatures_haveOnlyTheKnownLeaks() throws IOException {
        List<String> listed = Files.readAllLines(KNOWN_LEAKS).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        List<String> found = MainCode.CLASSES.stream()
                .filter(type -> isVisible(type) && !isInternal(type))
                .flatMap(LeakedTypesTest::leaksOf)
                .distinct()
                .sorted()
                .toList();

        assertThat(found)
                .filteredOn(leak -> !listed.contains(leak))
                .as("New leaks. Use a public type, or move the member to an internal class")
                .isEmpty();
        assertThat(listed)
                .filteredOn(leak -> !found.contains(leak))
                .as("Leaks that have gone. Remove them from %s", KNOWN_LEAKS)
                .isEmpty();
    }

    /** A type also shows what it inherits from package-private supertypes. */
    private static Stream<String> leaksOf(JavaClass type) {
        String name = type.getName().replace("io.coordkit.", "");
        Stream<JavaClass> hidden = Stream.concat(
                        type.getAllRawSuperclasses().stream(), type.getAllRawInterfaces().stream())
                .filter(parent -> MainCode.CLASSES.contain(parent.getName()))
                .filter(parent -> !isVisible(parent) && !isInternal(parent));
        return Stream.concat(Stream.of(type), hidden)
                .flatMap(owner -> Stream.concat(
                        leaks(name, typesInHeader(owner)),
                        owner.getMembers().stream()
                                .filter(member -> isVisible(member.getModifiers()))
                                .flatMap(member -> leaks(name + "." + nameOf(member), typesIn(member)))));
    }

    private static Stream<JavaClass> typesInHeader(JavaClass type) {
        return Stream.<Stream<? extends JavaType>>of(
                        type.getSuperclass().stream(), type.getInterfaces().stream(), type.getTypeParameters().stream())
                .<JavaType>flatMap(part -> part)
                .flatMap(part -> part.getAllInvolvedRawTypes().stream());
    }

    private static Stream<JavaClass> typesIn(JavaMember member) {
        return Stream.concat(
                member.getAllInvolvedRawTypes().stream(),
                member instanceof JavaCodeUnit code ? code.getExceptionTypes().stream() : Stream.empty());
    }

    private static String nameOf(JavaMember member) {
        return member instanceof JavaCodeUnit code
                ? code.getRawParameterTypes().stream()
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.joining(", ", code.getName() + "(", ")"))
                : member.getName();
    }

    private static Stream<String> leaks(String place, Stream<JavaClass> types) {
        return types.filter(LeakedTypesTest::isInternal)
                .map(type -> place + " -> " + type.getName().replace("io.coordkit.", ""));
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith("io.coordkit.") && type.getName().contains(".internal.");
    }

    private static boolean isVisible(JavaClass type) {
        return isVisible(type.getModifiers())
                && type.getEnclosingClass().map(LeakedTypesTest::isVisible).orElse(true);
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED))
                && !modifiers.contains(JavaModifier.SYNTHETIC);
    }
}
