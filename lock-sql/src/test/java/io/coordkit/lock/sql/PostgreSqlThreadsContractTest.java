package io.coordkit.lock.sql;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockThreadsContract;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlThreadsContractTest extends LockThreadsContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::postgreSql);

    @Override
    protected LockBackend openBackend() {
        return TestDatabase.on(Servers.shared().postgreSql()).open();
    }
}
