package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("conformance")
class MySqlOutsideGuardTest extends ExternalCallGuardCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE =
            new OutsideDatabase(() -> Servers.shared().mySql().createDatabase("outside_guard"));

    MySqlOutsideGuardTest() {
        super(/* remembersCancels= */ false);
    }

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
