package io.coordkit.id.etcd;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;

class EtcdSnowflakeContractTest extends ConfiguredIdsContract {
    EtcdSnowflakeContractTest() {
        super("snowflake", workersFrom("etcd://" + Servers.shared().etcd().address()));
    }
}
