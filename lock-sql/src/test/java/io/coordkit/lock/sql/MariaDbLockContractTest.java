package io.coordkit.lock.sql;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class MariaDbLockContractTest extends SqlLockContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::mariaDb);

    MariaDbLockContractTest() {
        super(Servers.shared().mariaDb(), MariaDbServer::start);
    }
}
