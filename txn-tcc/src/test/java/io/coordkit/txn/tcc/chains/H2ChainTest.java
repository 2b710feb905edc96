package io.coordkit.txn.tcc.chains;

import org.junit.jupiter.api.Tag;

@Tag("platform")
class H2ChainTest extends ChainCases {
    @Override
    String createDatabase(String name) {
        return "jdbc:h2:mem:" + name + ";WRITE_DELAY=0";
    }
}
