package io.coordkit.fresh;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("one-boot")
class MariaDbFreshReadsTest extends FreshReadsContract {
    @Override
    SqlServer server() {
        return Servers.shared().mariaDb();
    }
}
