package io.coordkit.lock.sql;

import io.coordkit.testkit.server.MariaDbServer;

class MariaDbFaultTest extends SqlFaultSuite {
    MariaDbFaultTest() {
        super("MariaDB", MariaDbServer::start);
    }
}
