package io.coordkit.txn.tcc;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlListsGuardTest extends ListGuardContract {
    @BeforeAll
    static void start() {
        startOnPostgreSql(Servers.shared().postgreSql().createDatabase("guarded_lists"));
    }
}
