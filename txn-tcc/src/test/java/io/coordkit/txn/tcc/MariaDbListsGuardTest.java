package io.coordkit.txn.tcc;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("platform")
class MariaDbListsGuardTest extends ListGuardContract {
    @BeforeAll
    static void start() {
        startOnMySql(Servers.shared().mariaDb().createDatabase("guarded_lists"));
    }
}
