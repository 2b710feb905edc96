package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deprecated class only keeps a released name working. The compiler's warning can be suppressed, but this rule cannot. */
class DeprecatedClassesTest {
    @Test
    void deprecatedClasses_areUsedOnlyByDeprecatedCode() {
        List<Dependency> uses = MainCode.uses()
                .filter(use -> isDeprecated(use.getTargetClass()))
                .toList();

        assertThat(uses)
                .isNotEmpty()
                .filteredOn(use -> !isDeprecated(use.getOriginClass()) && !isInDeprecatedMember(use))
                .extracting(Dependency::getDescription)
                .isEmpty();
    }

    private static boolean isDeprecated(JavaClass type) {
        return type.isAnnotatedWith(Deprecated.class)
                || type.getEnclosingClass()
                        .filter(DeprecatedClassesTest::isDeprecated)
                        .isPresent();
    }

    /** ArchUnit names the member only in the description. */
    private static boolean isInDeprecatedMember(Dependency use) {
        return use.getOriginClass().getMembers().stream()
                .filter(member -> member.isAnnotatedWith(Deprecated.class))
                .anyMatch(member -> use.getDescription().startsWith(member.getDescription()));
    }
}
