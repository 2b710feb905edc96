package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlOutsideGuardTest extends ExternalCallGuardCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE =
            new OutsideDatabase(() -> Servers.shared().postgreSql().createDatabase("outside_guard"));

    PostgreSqlOutsideGuardTest() {
        super(/* remembersCancels= */ false);
    }

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
