package io.coordkit.id.sql;

import io.coordkit.testkit.id.ConfiguredIdsContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlSnowflakeContractTest extends ConfiguredIdsContract {
    MySqlSnowflakeContractTest() {
        super("snowflake", workersFrom(Servers.shared().mySql().createDatabase("snowflakes")));
    }
}
