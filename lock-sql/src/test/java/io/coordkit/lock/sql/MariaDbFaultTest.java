package io.coordkit.lock.sql;

import io.coordkit.testkit.server.MariaDbServer;
import org.junit.jupiter.api.Tag;

@Tag("variant")
class MariaDbFaultTest extends SqlFaultSuite {
    MariaDbFaultTest() {
        super("MariaDB", MariaDbServer::start);
    }
}
