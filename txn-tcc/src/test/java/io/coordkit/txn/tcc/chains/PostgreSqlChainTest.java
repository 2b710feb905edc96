package io.coordkit.txn.tcc.chains;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlChainTest extends ChainCases {
    @Override
    String createDatabase(String name) {
        return Servers.shared().postgreSql().createDatabase(name);
    }
}
