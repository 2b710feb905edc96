package io.coordkit.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurationSettingsTest {

    private static Duration read(String text) {
        return new Settings("coordkit.", Map.of("ttl", text)).duration("ttl").orElseThrow();
    }

    @Test
    void everyUnit_meansTheSameAsIso() {
        Map<String, Long> millis = Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            int count = random.nextInt(1_000_000);
            millis.forEach((unit, each) -> {
                Duration meant = Duration.ofMillis(count * each);
                assertThat(read(count + unit)).isEqualTo(meant);
                assertThat(read(meant.toString())).isEqualTo(meant);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"30", "1.5s", "5 minutes", "s", "2w", "99999999999999999999s", "9223372036854775807d"})
    void anyOtherText_isRefusedWithExamples(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("coordkit.ttl must be a duration such as 30s, 5m, 500ms or PT30S", text);
    }
}
