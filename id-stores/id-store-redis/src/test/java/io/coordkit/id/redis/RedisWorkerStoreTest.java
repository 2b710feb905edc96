package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The facade with a worker store in Redis, selected by its URI. */
@Tag("extended")
class RedisWorkerStoreTest {
    private static final RedisServer SERVER = Servers.shared().redis();

    @Test
    void unknownUser_isRefused_andThePasswordIsNotShown() {
        assertThatThrownBy(() -> Patiently.open(() -> open("redis://stranger:s3cret@" + SERVER.address()))
                        .close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(SERVER.address(), "WRONGPASS")
                .hasMessageNotContaining("s3cret");
        try (Coordkit kit = Patiently.open(() -> open(SERVER.uri()))) {
            assertThat(kit.ids("order").next()).isPositive();
        }
    }

    private static Coordkit open(String uri) {
        Properties properties = new Properties();
        properties.setProperty("coordkit.ids.order.type", "snowflake");
        properties.setProperty("coordkit.ids.order.worker-store", uri);
        properties.setProperty("coordkit.ids.order.window", "PT3S");
        properties.setProperty("coordkit.ids.order.patience", "PT1M"); // a busy machine may delay a renewal
        return Coordkit.open(CoordkitConfig.fromProperties(properties));
    }
}
