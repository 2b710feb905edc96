package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;

class PostgreSqlJoiningTest extends JoiningContract {
    @Override
    Bank open() {
        return new Bank(Servers.shared().postgreSql(), "north");
    }
}
