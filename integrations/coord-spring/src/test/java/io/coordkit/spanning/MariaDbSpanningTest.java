package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MariaDbSpanningTest extends MySqlFamilyContract {
    @Override
    Databases createDatabases() {
        return Databases.on(Servers.shared().mariaDb()::createDatabase);
    }
}
