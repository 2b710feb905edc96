package io.coordkit.spanning;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import org.junit.jupiter.api.Tag;

@Tag("one-boot")
@Tag("extended")
class MariaDbCrashTest extends CrashContract {
    @Override
    SqlServer server(Servers own) {
        return own.mariaDb();
    }
}
