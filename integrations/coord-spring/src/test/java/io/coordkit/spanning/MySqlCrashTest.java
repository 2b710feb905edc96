package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlCrashTest extends CrashContract {
    @Override
    SqlServer server(Servers own) {
        return own.mySql();
    }
}
