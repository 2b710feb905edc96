package io.coordkit.id.zookeeper;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class ZooKeeperSnowflakeContractTest extends ConfiguredIdsContract {
    ZooKeeperSnowflakeContractTest() {
        super("snowflake", workersFrom("zk://" + Servers.shared().zooKeeper().address()));
    }
}
