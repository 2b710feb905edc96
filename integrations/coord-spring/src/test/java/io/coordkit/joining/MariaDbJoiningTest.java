package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;

/** Here Coordkit has the plain pool, and only the repositories have the joining source. */
class MariaDbJoiningTest extends JoiningContract {
    @Override
    Bank open() {
        return new Bank(Servers.shared().mariaDb(), "northPool");
    }
}
