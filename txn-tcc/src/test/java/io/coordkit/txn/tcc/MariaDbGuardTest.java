package io.coordkit.txn.tcc;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.BeforeAll;

class MariaDbGuardTest extends SqlServerGuardContract {
    @BeforeAll
    static void start() {
        startOn(Servers.shared().mariaDb());
    }
}
