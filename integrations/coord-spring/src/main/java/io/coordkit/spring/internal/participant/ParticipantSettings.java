package io.coordkit.spring.internal.participant;

import io.coordkit.config.Settings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties below {@code coordkit.participants}, which {@code docs/reference/settings.md} explains.
 *
 * @param logs the settings of each transaction log that participants ask, by its name
 */
record ParticipantSettings(
        @Nullable Integer threads,
        @Nullable Duration reservationTtl,
        @Nullable Duration retention,
        @Nullable String schema,
        @Nullable Map<String, Log> logs) {
    static final String PREFIX = "coordkit.participants";

    /** How to reach one transaction log. */
    record Log(
            @Nullable String url,
            @Nullable String secret,
            @Nullable String ca,
            @Nullable String certificate,
            @Nullable String key) {

        Settings toSettings(String prefix) {
            return settings(
                    prefix, List.of("url", "secret", "ca", "certificate", "key"), url, secret, ca, certificate, key);
        }
    }

    static ParticipantSettings of(Environment environment) {
        return Binder.get(environment).bindOrCreate(PREFIX, ParticipantSettings.class);
    }

    /** @param commonSchema the schema for all parts of Coordkit, or null */
    Settings toSettings(@Nullable String commonSchema) {
        return settings(
                PREFIX + ".",
                List.of("threads", "reservation-ttl", "retention", "schema"),
                threads,
                reservationTtl,
                retention,
                schema == null ? commonSchema : schema);
    }

    private static Settings settings(String prefix, List<String> keys, @Nullable Object... values) {
        Map<String, String> set = new HashMap<>();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value != null) {
                set.put(keys.get(i), value.toString());
            }
        }
        return new Settings(prefix, set);
    }
}
