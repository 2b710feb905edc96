package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

/** Here Coordkit has the plain pool, and only the repositories have the joining source. */
@Tag("one-boot")
@Tag("extended")
class MariaDbJoiningTest extends JoiningContract {
    @Override
    Bank open() {
        return new Bank(Servers.shared().mariaDb(), "northPool");
    }
}
