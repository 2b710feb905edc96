package io.coordkit.txn.grpc;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("variant")
class MariaDbOverGrpcContractTest extends SqlServerOverGrpcContract {
    @BeforeAll
    static void start() {
        startOn(Servers.shared().mariaDb());
    }
}
