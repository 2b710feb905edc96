package io.coordkit.id.etcd;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class EtcdSnowflakeContractTest extends ConfiguredIdsContract {
    EtcdSnowflakeContractTest() {
        super("snowflake", workersFrom("etcd://" + Servers.shared().etcd().address()));
    }
}
