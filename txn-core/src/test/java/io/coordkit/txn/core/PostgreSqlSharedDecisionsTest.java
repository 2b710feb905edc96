package io.coordkit.txn.core;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgreSqlSharedDecisionsTest extends SharedDecisionCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                .postgreSql()
                .createDatabase("shared_" + UUID.randomUUID().toString().substring(0, 8));
    }
}
