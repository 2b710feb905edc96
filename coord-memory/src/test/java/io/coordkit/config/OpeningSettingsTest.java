package io.coordkit.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes in settings that are found when a backend is opened. */
class OpeningSettingsTest {
    @Test
    void propertiesOfOtherTypes_areNotIgnored() {
        Properties defaults = new Properties();
        defaults.setProperty("coordkit.locks.uri", "memory:numbers");
        Properties properties = new Properties(defaults);
        properties.put("coordkit.locks.hand-overs", 5_000);
        properties.put("other.number", 1);

        assertRefused(properties, "coordkit.locks.hand-overs", "between 0 and 1023", "'5000'");
    }

    @ParameterizedTest
    @CsvSource({
        "coordkit.lock.uri, coordkit.locks.uri",
        "coordkit.locks.hand-over, coordkit.locks.hand-overs",
        "coordkit.locks.TTL, coordkit.locks.ttl",
        "coordkit.two_phase.name, coordkit.two-phase.name"
    })
    void unknownKey_isRefusedWithTheNearestOne(String written, String meant) {
        Properties properties = new Properties();
        properties.setProperty("coordkit.locks.uri", "memory:unknown");
        if (written.equals("coordkit.lock.uri")) {
            properties.clear();
        }
        properties.setProperty(written, "PT5S");

        assertRefused(properties, written + " (did you mean " + meant + "?)");
    }

    @Test
    void schemes_areReadInAnyCase_andMisspeltOnesRecognized() {
        Locks.open("MEMORY:capitals").close();
        assertThatThrownBy(() -> Locks.open("memroy://user:pw@host"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("did you mean 'memory'?")
                .hasMessageNotContaining("pw");
    }

    @Test
    void misspeltKey_isRejectedByLocksOpenToo() {
        Settings settings = new Settings("", Map.of("requires", "FENCED"));
        assertThatThrownBy(() -> Locks.open("memory:misspelt", settings, CoordObserver.NONE))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("Unknown setting requires (did you mean require?)");
    }

    private static void assertRefused(Properties properties, String... named) {
        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromProperties(properties)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(named);
    }
}
