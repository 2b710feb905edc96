package io.coordkit.id.redis;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;

class RedisSnowflakeContractTest extends ConfiguredIdsContract {
    RedisSnowflakeContractTest() {
        super("snowflake", workersFrom(Servers.shared().redis().uri()));
    }
}
