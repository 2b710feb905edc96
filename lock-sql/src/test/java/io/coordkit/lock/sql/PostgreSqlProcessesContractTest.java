package io.coordkit.lock.sql;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockProcessesContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlProcessesContractTest extends LockProcessesContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::postgreSql);

    @Override
    protected String uri() {
        return TestDatabase.on(Servers.shared().postgreSql()).url();
    }
}
