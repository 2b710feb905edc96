package io.coordkit.id.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The facade with a worker store in ZooKeeper, selected by its URI. */
@Tag("platform")
class ZooKeeperWorkerStoreTest {

    @Test
    void zooKeeper_isSelectedByItsUri_andItsPathIsCreated() {
        try (Coordkit kit = open("zk://" + Servers.shared().zooKeeper().address() + "/shop")) {
            SnowflakeIds ids = (SnowflakeIds) kit.ids("order");
            assertThat(ids.inspect(ids.next()).machine()).isEqualTo(ids.worker());
        }
    }

    @Test
    void unreachableZooKeeper_isNamed_andPasswordsAreNotShown() {
        String unusedAddress = "127.0.0.1:" + FreePort.find();
        assertThatThrownBy(() -> open("zk://" + unusedAddress).close())
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining(unusedAddress);
        assertThatThrownBy(() -> open("zk://user:s3cret/x@" + unusedAddress).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("percent-encode")
                .hasMessageNotContaining("s3cret");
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
