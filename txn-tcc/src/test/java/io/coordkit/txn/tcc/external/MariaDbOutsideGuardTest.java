package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("platform")
class MariaDbOutsideGuardTest extends ExternalCallGuardCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE =
            new OutsideDatabase(() -> Servers.shared().mariaDb().createDatabase("outside_guard"));

    MariaDbOutsideGuardTest() {
        super(/* remembersCancels= */ true);
    }

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
