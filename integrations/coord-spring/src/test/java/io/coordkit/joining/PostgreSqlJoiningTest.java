package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlJoiningTest extends JoiningContract {
    @Override
    Bank open() {
        return new Bank(Servers.shared().postgreSql(), "north");
    }
}
