package io.coordkit.txn.saga;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlSagaContractTest extends SqlSagaRules {
    @Override
    String url() {
        return Servers.shared().postgreSql().createDatabase("saga_contract");
    }
}
