package io.coordkit.kafka.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProducerSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "PT30S, linger.ms, 0, 15000, 10000",
        "PT1S, linger.ms, 0, 5000, 3333",
        "P1D, linger.ms, 0, 120000, 30000",
        "PT30S, linger.ms, 20000, 21000, 1000",
        "PT30S, request.timeout.ms, 60000, 60005, 60000",
        "PT30S, delivery.timeout.ms, 2147483647, 2147483647, 30000"
    })
    void timeLimits_followTheLease_andFitThoseOfTheUser(
            Duration lease, String key, String value, String delivery, String request) {
        Map<String, String> given = Map.of("bootstrap.servers", "127.0.0.1:9092", key, value);
        assertThat(ProducerSettings.withDefaults(given, null, lease).values())
                .containsEntry("delivery.timeout.ms", delivery)
                .containsEntry("request.timeout.ms", request);
    }
}
