package io.coordkit.fresh;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlFreshReadsTest extends FreshReadsContract {
    @Override
    SqlServer server() {
        return Servers.shared().mySql();
    }
}
