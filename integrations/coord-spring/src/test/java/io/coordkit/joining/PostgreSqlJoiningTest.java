package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;

class PostgreSqlJoiningTest extends JoiningContract.OnJoiningSource {
    @Override
    Bank open() {
        return new Bank(Servers.shared().postgreSql(), "north");
    }
}
