package io.coordkit.runner;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlTccInTransactionTest extends TccInTransactionContract {
    @Override
    String createDatabase(String name) {
        return Servers.shared().postgreSql().createDatabase(name);
    }

    @Override
    Stream<Stack> killed() {
        return TestSize.isFull() ? stacks() : Stream.of(Stack.JTA_XA);
    }
}
