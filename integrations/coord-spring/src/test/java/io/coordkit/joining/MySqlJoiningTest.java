package io.coordkit.joining;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlJoiningTest extends JoiningContract {
    @Override
    Bank open() {
        return new Bank(Servers.shared().mySql(), "north");
    }
}
