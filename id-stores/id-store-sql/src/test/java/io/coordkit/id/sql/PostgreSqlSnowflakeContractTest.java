package io.coordkit.id.sql;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;

class PostgreSqlSnowflakeContractTest extends ConfiguredIdsContract {
    PostgreSqlSnowflakeContractTest() {
        super("snowflake", workersFrom(Servers.shared().postgreSql().createDatabase("snowflakes")));
    }
}
