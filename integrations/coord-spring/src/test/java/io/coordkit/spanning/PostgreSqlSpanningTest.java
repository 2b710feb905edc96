package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("one-boot")
@Tag("extended")
class PostgreSqlSpanningTest extends SpanningContract {
    @Override
    Databases createDatabases() {
        return Databases.on(Servers.shared().postgreSql()::createDatabase);
    }
}
