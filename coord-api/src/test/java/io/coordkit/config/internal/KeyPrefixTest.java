package io.coordkit.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPrefixTest {

    private static KeyPrefix of(String text) {
        return KeyPrefix.of(new Settings("ids.", Map.of("worker-key-prefix", text)), "worker-");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "shop:", "/shop/", " shop "})
    void separatorsAtTheEnds_makeNoDifference(String text) {
        assertThat(of(text).key("ck:x")).isEqualTo("shop:ck:x");
        assertThat(of(text).path("ck/x")).isEqualTo("shop/ck/x");
        assertThat(of(text).path("/coordkit")).isEqualTo("/shop/coordkit");
    }

    @Test
    void withoutAPrefix_keysStayTheSame() {
        assertThat(of("").key("ck:x")).isEqualTo("ck:x");
        assertThat(of("").path("/coordkit")).isEqualTo("/coordkit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{shop}", "shop*", "a//b", "a/../b", "/", "a b", "ck/l", "coordkit/lock-v1"})
    void prefixWithAMeaningInAStore_isRefused(String text) {
        assertThatThrownBy(() -> of(text))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("ids.worker-key-prefix", text);
    }

    @Test
    void anyText_isRefused_orGivesAPlainPath() {
        Random random = new Random(1);
        String letters = "ab./:-{*\n";
        for (int i = 0; i < 5_000; i++) {
            String text = random.ints(random.nextInt(6), 0, letters.length())
                    .mapToObj(at -> letters.substring(at, at + 1))
                    .collect(Collectors.joining());
            try {
                assertThat(of(text).path("/x")).matches("(/[ab][ab.:-]*)*/x");
            } catch (ConfigurationException refused) {
                assertThat(refused).hasMessageContaining("key-prefix");
            }
        }
    }
}
