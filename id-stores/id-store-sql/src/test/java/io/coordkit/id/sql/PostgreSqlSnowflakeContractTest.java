package io.coordkit.id.sql;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlSnowflakeContractTest extends ConfiguredIdsContract {
    PostgreSqlSnowflakeContractTest() {
        super("snowflake", workersFrom(Servers.shared().postgreSql().createDatabase("snowflakes")));
    }
}
