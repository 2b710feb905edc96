package io.coordkit.lock.sql;

import io.coordkit.testkit.server.MySqlServer;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlFaultTest extends SqlFaultSuite {
    MySqlFaultTest() {
        super("MySQL", MySqlServer::start);
    }
}
