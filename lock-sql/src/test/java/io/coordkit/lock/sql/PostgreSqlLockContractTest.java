package io.coordkit.lock.sql;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlLockContractTest extends SqlLockContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::postgreSql);

    PostgreSqlLockContractTest() {
        super(Servers.shared().postgreSql(), PostgreSqlServer::start);
    }
}
