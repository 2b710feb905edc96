package io.coordkit.id.zookeeper;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;

class ZooKeeperSnowflakeContractTest extends ConfiguredIdsContract {
    ZooKeeperSnowflakeContractTest() {
        super("snowflake", workersFrom("zk://" + Servers.shared().zooKeeper().address()));
    }
}
