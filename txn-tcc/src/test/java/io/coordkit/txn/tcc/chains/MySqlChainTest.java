package io.coordkit.txn.tcc.chains;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlChainTest extends ChainCases {
    @Override
    String createDatabase(String name) {
        return Servers.shared().mySql().createDatabase(name);
    }
}
