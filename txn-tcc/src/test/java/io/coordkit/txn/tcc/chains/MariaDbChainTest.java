package io.coordkit.txn.tcc.chains;

import io.coordkit.testkit.server.Servers;

class MariaDbChainTest extends ChainCases {
    @Override
    String createDatabase(String name) {
        return Servers.shared().mariaDb().createDatabase(name);
    }
}
