package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.spring.Locked.IfBusy;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;

/** The texts of {@link Locked}, also through annotations of the application. */
class LockedNamesTest {
    private static final LockedApplication application =
            new LockedApplication(List.of("service=orders", "limit=1h"), Names.class, Tenant.class);
    private final Names names = application.bean(Names.class);

    @AfterAll
    static void stop() {
        application.close();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Locked(value = "", maxWait = "0s", ifBusy = IfBusy.SKIP)
    @interface IfFree {
        @AliasFor(annotation = Locked.class, attribute = "value")
        String lock();
    }

    @Component("tenant")
    public static class Tenant {
        public String id() {
            return "acme";
        }
    }

    public record Order(List<String> skus) {}

    interface Saves<T> {
        String save(T sku, @Nullable Hold hold);
    }

    static class Names implements Saves<String> {
        @Locked(value = "${service}:#{@tenant.id()}:${missing:all}", atMost = "${limit}")
        public Hold resolved(@Nullable Hold hold) {
            assertThat(Objects.requireNonNull(hold).remaining()).isGreaterThan(Duration.ofMinutes(30));
            return hold;
        }

        @Locked("\\${service}")
        public String escaped(@Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }

        @Locked("#{#key}")
        public String plain(Object key, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }

        @Locked("#{'key' + #p0}")
        public void joined(Object key) {}

        @Locked("#{'sku:' + #order.skus}")
        public void property(Order order) {}

        @Locked("#{#order.skus.![toUpperCase()] + ':stock'}")
        public void projection(Order order) {}

        @Locked("#{'sku:' + #key.toString() + #suffix}")
        public String composite(List<String> key, Object suffix, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }

        @Locked("#{#key.skuu}")
        public void misspelt(Object key) {}

        @Override
        @IfFree(lock = "sku:#{#sku}")
        public String save(String sku, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }
    }

    @Test
    void propertiesAndBeans_areResolved() {
        assertThat(names.resolved(null).name()).isEqualTo("orders:acme:all");
    }

    @Test
    void expressionThatFails_namesItsMethod() {
        assertThatThrownBy(() -> names.misspelt("key")).hasMessageContainingAll("@Locked", "misspelt", "skuu");
    }

    @Test
    void escapedPlaceholder_keepsTheNameOfEarlierVersions() {
        assertThat(names.escaped(null)).isEqualTo("${service}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${service}", "#{1+1}", "java.lang.Object@1f", "ann.Lee@abc.de", "[I@1"})
    void textOfTheCaller_staysText(String key) {
        assertThat(names.plain(key, null)).isEqualTo(key);
    }

    static class Key {
        @Override
        public int hashCode() {
            return 7;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key;
        }
    }

    @Test
    void objectWithoutText_isRefused_alsoInsideAnotherValue() {
        for (Object key : List.of(
                new Object(), new Key(), new int[1], Optional.of(List.of(new Key())), Optional.of(new String[0]))) {
            assertThatThrownBy(() -> names.plain(key, null)).hasMessageContaining("toString");
        }
        assertThatThrownBy(() -> names.joined(new Key())).hasMessageContaining("toString");
        names.joined(Optional.of("ann.Lee@abc.de"));
    }

    @Test
    void elementsThatWouldBecomeOneName_failTheCall() {
        List<String> skus = List.of("book", "pen");
        Iterable<String> iterable = () -> List.of("book", "pen").iterator(); // no collection
        String remedy = "as in sku:#{#skus}";
        for (Object key : List.of(
                skus, List.of(), Map.of("pen", 1), skus.toArray(), new long[] {1}, iterable, Optional.of(skus))) {
            assertThatThrownBy(() -> names.joined(key)).hasMessageContainingAll("joined", remedy);
        }
        assertThatThrownBy(() -> names.property(new Order(skus))).hasMessageContaining(remedy);
        assertThatThrownBy(() -> names.projection(new Order(skus))).hasMessageContaining(remedy);
        assertThatThrownBy(() -> names.plain(Optional.of(skus), null)).hasMessageContaining(remedy);
        assertThatThrownBy(() -> names.plain(iterable, null)).hasMessageContaining(remedy);
    }

    @Test
    void explicitTextsAndSingleKeys_stayOneName() {
        List<String> key = List.of("book", "pen");
        assertThat(names.composite(key, 7, null)).isEqualTo("sku:[book, pen]7");
        assertThat(names.composite(key, Path.of("file"), null)).isEqualTo("sku:[book, pen]file");
        assertThat(names.composite(key, new byte[] {1, 2}, null)).isEqualTo("sku:[book, pen]1,2");
    }

    @Test
    void ownAnnotation_locksWithItsValues() throws Exception {
        Saves<String> saves = names;
        assertThat(saves.save("1", null)).isEqualTo("sku:1");
        Hold other = application.acquire("sku:1");
        assertThat(saves.save("1", null)).isNull();
        other.close();
    }

    static class Misspelt {
        @Locked("#{'sku:' + #skuu}")
        public void sell(String sku) {}
    }

    static class Unresolved {
        @Locked("${nowhere}")
        public void sell() {}
    }

    static class Twice {
        @Locked("a")
        @IfFree(lock = "b")
        public void sell() {}
    }

    @IfFree(lock = "a")
    static class OnClass {}

    @Test
    void mistakes_stopTheStart() {
        Map.of(
                        Misspelt.class, "no parameter #skuu",
                        Unresolved.class, "Set this property",
                        Twice.class, "only one lock",
                        OnClass.class, "locks nothing")
                .forEach((type, reason) -> assertThatThrownBy(() -> new LockedApplication(List.of(), type))
                        .rootCause()
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining(reason));
    }
}
