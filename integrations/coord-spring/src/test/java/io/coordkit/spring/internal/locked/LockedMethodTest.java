package io.coordkit.spring.internal.locked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.spring.Locked;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.env.StandardEnvironment;

class LockedMethodTest {

    static class Wrong {
        @Locked("a")
        private void hidden() {}

        @Locked("a")
        public final void fixed() {}

        @Locked("#sku")
        public void bare(String sku) {}

        @Locked("a:#{#")
        public void broken() {}

        @Locked(value = "a", maxWait = "soon")
        public void late() {}

        @Locked(value = "a", atLeast = "10s")
        public void endless() {}

        @Locked(value = "a", atLeast = "10s", atMost = "5s")
        public void reversed() {}

        @Locked(value = "a", atMost = "2d")
        public void veryLong() {}

        @Locked("#{#skus}")
        public void oneHold(List<String> skus, Hold hold) {}

        @Locked(value = "#{#skus}", each = true, atLeast = "1s", atMost = "5s")
        public void eachAtLeast(List<String> skus) {}

        @Locked(value = "a", mode = Locked.Mode.WRITE, atLeast = "1s", atMost = "5s")
        public void writerAtLeast() {}

        @Locked("a")
        public Future<String> async() {
            hidden();
            return new CompletableFuture<>();
        }

        @Locked(value = "a", ifBusy = Locked.IfBusy.SKIP)
        public int count() {
            return 0;
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Locked(value = "a", mode = Locked.Mode.WRITE)
    @interface OwnAttributes {
        String mode() default "fast";

        boolean each() default true;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Locked("a")
    @interface Aliases {
        @AliasFor(annotation = Locked.class, attribute = "mode")
        Locked.Mode side();

        @AliasFor(annotation = Locked.class)
        boolean each();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Aliases(side = Locked.Mode.READ, each = true)
    @interface AroundAliases {}

    static class Composed {
        @OwnAttributes
        public void own() {}

        @Aliases(side = Locked.Mode.WRITE, each = true)
        public void aliases() {}

        @AroundAliases
        public void around() {}
    }

    /** Spring 6 matches the attributes by their names. */
    @ParameterizedTest
    @CsvSource({"own, WRITE, false", "aliases, WRITE, true", "around, READ, true"})
    void composedAnnotation_mayHaveItsOwnModeAndEach(String name, Locked.Mode mode, boolean each) throws Exception {
        LockedMethod method = LockedMethod.of(Composed.class.getMethod(name), new StandardEnvironment());

        assertThat(method.mode()).isEqualTo(mode);
        assertThat(method.name().alwaysLocksEach()).isEqualTo(each);
    }

    @ParameterizedTest
    @CsvSource({
        "hidden, private",
        "fixed, final",
        "bare, #{#sku}",
        "broken, a:#{#",
        "late, maxWait must be a duration",
        "endless, atLeast also needs atMost",
        "reversed, atLeast must not be longer",
        "veryLong, atMost has the limits of a TTL",
        "oneHold, MultiHold",
        "eachAtLeast, atLeast does not work with a lock for each",
        "writerAtLeast, no minimum time",
        "async, released before the work is done",
        "count, ifBusy=FAIL"
    })
    void methodThatCannotBeLocked_isRefusedAtTheStart(String name, String reason) {
        var method = Arrays.stream(Wrong.class.getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        assertThatThrownBy(() -> LockedMethod.of(method, new StandardEnvironment()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(name)
                .hasMessageContaining(reason);
    }
}
