package io.coordkit.lock.sql;

import io.coordkit.testkit.server.PostgreSqlServer;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlFaultTest extends SqlFaultSuite {
    PostgreSqlFaultTest() {
        super("PostgreSQL", PostgreSqlServer::start);
    }
}
