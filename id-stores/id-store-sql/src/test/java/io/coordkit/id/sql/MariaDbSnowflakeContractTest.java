package io.coordkit.id.sql;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;

class MariaDbSnowflakeContractTest extends ConfiguredIdsContract {
    MariaDbSnowflakeContractTest() {
        super("snowflake", workersFrom(Servers.shared().mariaDb().createDatabase("snowflakes")));
    }
}
