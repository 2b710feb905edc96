package io.coordkit.id.sql;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlWorkerContractTest extends SqlServerWorkerContract {
    @BeforeAll
    static void start() {
        startOn(Servers.shared().postgreSql());
    }
}
