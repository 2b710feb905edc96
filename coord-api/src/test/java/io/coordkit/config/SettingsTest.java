package io.coordkit.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.Locks;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people write them and as YAML readers deliver them. The random tests use fixed seeds. */
class SettingsTest {
    private static final int CASES = 2_000;

    private static Settings settings(Object value) {
        return new Settings("coordkit.x.", Map.of("key", value));
    }

    @Test
    @SuppressWarnings("JavaUtilDate") // YAML readers return it for a time
    void valuesOfOtherTypes_areReadAsText() {
        assertThat(settings(50).integer("key")).contains(50);
        assertThat(settings(3_000_000_000L).number("key", 0, Long.MAX_VALUE)).contains(3_000_000_000L);
        assertThat(settings(true).flag("key")).contains(true);
        assertThat(settings(new BigDecimal("1E+3")).text("key")).contains("1000");
        assertThat(settings(new Date(0)).text("key")).contains("1970-01-01T00:00:00Z");
        assertThat(settings(List.of("fair", "FENCED")).choices("key", LockGuarantee.class))
                .containsExactly(LockGuarantee.FAIR, LockGuarantee.FENCED);
        Map<String, Object> empty = new HashMap<>();
        empty.put("key", null);
        assertThat(new Settings("", empty).text("key")).isEmpty();
        assertThatThrownBy(() -> settings(Map.of("a", 1)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("coordkit.x.key");
    }

    @Test
    void wholeNumbers_outsideTheirRange_areRefused() {
        Random random = new Random(1);
        for (int i = 0; i < CASES; i++) {
            BigInteger value =
                    new BigInteger(random.nextInt(70), random).subtract(BigInteger.valueOf(random.nextInt(99)));
            long least = random.nextInt();
            long most = least + random.nextInt(Integer.MAX_VALUE);
            boolean within =
                    value.compareTo(BigInteger.valueOf(least)) >= 0 && value.compareTo(BigInteger.valueOf(most)) <= 0;
            if (within) {
                assertThat(settings(value).number("key", least, most)).contains(value.longValue());
            } else {
                assertThatThrownBy(() -> settings(value).number("key", least, most))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessage(
                                "coordkit.x.key must be a whole number between %d and %d, was '%d'",
                                least, most, value);
            }
        }
    }

    @Test
    void choices_areReadInAnyCase() {
        Random random = new Random(2);
        LockGuarantee[] all = LockGuarantee.values();
        for (int i = 0; i < CASES; i++) {
            LockGuarantee wanted = all[random.nextInt(all.length)];
            StringBuilder text = new StringBuilder(" ");
            wanted.name()
                    .chars()
                    .mapToObj(letter -> String.valueOf((char) letter))
                    .map(letter -> letter.equals("_") && random.nextBoolean() ? "-" : letter)
                    .forEach(letter -> text.append(random.nextBoolean() ? letter : letter.toLowerCase(Locale.ROOT)));

            assertThat(settings(text).choice("key", LockGuarantee.class))
                    .as("'%s'", text)
                    .contains(wanted);
        }
    }

    @Test
    void nameWithOneMistake_isRecognized() {
        Random random = new Random(3);
        List<String> known =
                List.of("worker", "worker-store", "layout", "datacenter", "patience", "horizon", "max-step");
        for (int i = 0; i < CASES; i++) {
            String meant = known.get(random.nextInt(known.size()));
            int at = random.nextInt(meant.length() - 1);
            String written = switch (random.nextInt(4)) {
                case 0 -> meant.substring(0, at) + meant.substring(at + 1);
                case 1 -> meant.substring(0, at) + "x" + meant.substring(at);
                case 2 -> meant.substring(0, at) + "x" + meant.substring(at + 1);
                default -> meant.substring(0, at) + meant.charAt(at + 1) + meant.charAt(at) + meant.substring(at + 2);
            };

            assertThat(SpellingSuggestion.to(written, known))
                    .as("'%s'", written)
                    .contains(meant);
        }
        assertThat(SpellingSuggestion.to("colour", known)).isEmpty();
    }

    @Test
    void anyText_isReadOrRefusedWithItsKey() {
        Random random = new Random(4);
        for (int i = 0; i < CASES; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(12), 1, 0x250).forEach(text::appendCodePoint);
            Settings any = settings(text);
            List<Runnable> reads = List.of(
                    () -> any.integer("key"),
                    () -> any.flag("key"),
                    () -> any.duration("key"),
                    () -> any.choice("key", LockGuarantee.class));
            for (Runnable read : reads) {
                try {
                    read.run();
                } catch (ConfigurationException e) {
                    assertThat(e).hasMessageStartingWith("coordkit.x.key must be ");
                }
            }
        }
    }

    @Test
    void withDefaults_appliesOnlyToMissingSettings() {
        Settings settings = new Settings("", Map.of("step", "5", "stepp", "6"));
        Settings more = settings.withDefaults(Map.of("step", "1", "reserve", "2", "floor.step", "3"));

        assertThat(more.integer("step")).contains(5);
        assertThat(more.integer("reserve")).contains(2);
        assertThat(more.below("floor").integer("step")).contains(3);
        assertThat(more.names()).isEqualTo(Set.of("step", "stepp"));
        assertThatThrownBy(settings::refuseUnread).hasMessageStartingWith("Unknown setting stepp");
    }

    @Test
    void requiredKey_thatIsMisspelt_isNamed() {
        Settings settings = new Settings("locks.", Map.of("url", "redis://host", "user", "shop"));
        assertThatThrownBy(() -> settings.requireText("uri"))
                .hasMessage("locks.uri must be set. Is locks.url misspelt?");
        assertThatThrownBy(() -> settings.requireText("worker-user")).hasMessage("locks.worker-user must be set");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:shop", "memory:test"})
    void lockUriWithoutSlashes_asksForItsModule(String uri) {
        assertThatThrownBy(() -> Locks.open(uri)).hasMessageContainingAll("No module", "lock-sql", "coord-memory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:6379", "127.0.0.1:6379", "localhost", "", ":pw@host:1", "app:pw@host:6379"})
    void lockUriWithoutScheme_isRefusedWithAnExample(String uri) {
        assertThatThrownBy(() -> Locks.open(uri))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("must begin with a scheme", "redis://localhost:6379")
                .hasMessageNotContaining("pw");
    }
}
