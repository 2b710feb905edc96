package io.coordkit.id.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.FreePort;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The facade with a worker store in etcd, selected by its URI. */
@Tag("platform")
class EtcdWorkerStoreTest {
    private static final ByteSequence ROOT = ByteSequence.from("root", StandardCharsets.UTF_8);

    @Test
    void etcdWithUsers_isSelectedByItsUri_andAWrongPasswordIsRefused() throws Exception {
        try (EtcdServer server = EtcdServer.start()) {
            try (Client client = EtcdConnection.open(
                    EtcdAddress.parse("etcd://" + server.address()), Settings.NONE, "", opened -> opened)) {
                Auth auth = client.getAuthClient();
                auth.userAdd(ROOT, ByteSequence.from("right", StandardCharsets.UTF_8))
                        .get();
                auth.userGrantRole(ROOT, ROOT).get();
                auth.authEnable().get();
            }
            try (Coordkit kit = open("etcd://root:right@" + server.address())) {
                SnowflakeIds ids = (SnowflakeIds) kit.ids("order");
                assertThat(ids.inspect(ids.next()).machine()).isEqualTo(ids.worker());
            }
            assertThatThrownBy(
                            () -> open("etcd://root:s3cret@" + server.address()).close())
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("etcd://***@" + server.address(), "invalid user ID or password")
                    .hasMessageNotContaining("s3cret");
        }
    }

    @Test
    void unreachableEtcd_isNamed() {
        String unusedAddress = "127.0.0.1:" + FreePort.find();
        assertThatThrownBy(() -> open("etcd://" + unusedAddress).close())
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContaining(unusedAddress);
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
