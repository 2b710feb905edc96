package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.RegisterExtension;

class MariaDbOutsideTest extends OutsideCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE =
            new OutsideDatabase(() -> Servers.shared().mariaDb().createDatabase("outside_calls"));

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
