package io.coordkit.internal.classpath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class VersionConflictTest {

    @Test
    void missingMethod_isExplainedWithTheJarsOfBothLibraries() {
        NoSuchMethodError error = new NoSuchMethodError("'void org.slf4j.Logger.shout(java.lang.String)'");
        error.setStackTrace(new StackTraceElement[] {
            new StackTraceElement(Thread.class.getName(), "run", null, 1),
            new StackTraceElement(Test.class.getName(), "run", null, 1)
        });
        assertThatThrownBy(() -> VersionConflict.explaining(() -> {
                    throw new CompletionException(error);
                }))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageFindingMatch("junit-[\\w.-]+jar does not work with slf4j-api-[\\d.]+jar");
    }

    @Test
    void missingClass_isExplainedWithTheJarThatHasItsPackage() {
        assertThat(VersionConflict.in(new NoClassDefFoundError("org/slf4j/Shouter"))
                        .orElseThrow())
                .hasMessageFindingMatch("does not work with slf4j-api-[\\d.]+jar");
    }

    @Test
    void otherFailures_areNoConflict() {
        assertThat(VersionConflict.in(new IllegalStateException("down"))).isEmpty();
    }
}
