package io.coordkit.txn.saga;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class H2SagaContractTest extends SqlSagaRules {
    @Override
    String url() {
        return Servers.shared().h2().createDatabase("saga_contract");
    }
}
