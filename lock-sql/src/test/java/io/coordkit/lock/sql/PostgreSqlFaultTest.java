package io.coordkit.lock.sql;

import io.coordkit.testkit.server.PostgreSqlServer;

class PostgreSqlFaultTest extends SqlFaultSuite {
    PostgreSqlFaultTest() {
        super("PostgreSQL", PostgreSqlServer::start);
    }
}
