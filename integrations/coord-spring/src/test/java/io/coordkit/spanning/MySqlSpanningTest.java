package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlSpanningTest extends MySqlFamilyContract {
    @Override
    Databases createDatabases() {
        return Databases.on(Servers.shared().mySql()::createDatabase);
    }
}
