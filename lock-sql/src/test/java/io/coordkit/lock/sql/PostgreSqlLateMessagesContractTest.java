package io.coordkit.lock.sql;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.late.LockLateMessagesContract;
import io.coordkit.testkit.lock.late.UnreliableNetwork;
import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlLateMessagesContractTest extends LockLateMessagesContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestDatabase.baseLine(Servers.shared()::postgreSql);

    @Override
    protected LockBackend openBackend(UnreliableNetwork network) {
        var server = Servers.shared().postgreSql();
        return new TestDatabase(TestDatabase.on(server).url().replace(server.address(), network.tcp(server.port())))
                .open();
    }
}
