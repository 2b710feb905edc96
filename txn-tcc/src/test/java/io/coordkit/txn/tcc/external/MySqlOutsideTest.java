package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("conformance")
class MySqlOutsideTest extends OutsideCases {
    @RegisterExtension
    static final OutsideDatabase DATABASE =
            new OutsideDatabase(() -> Servers.shared().mySql().createDatabase("outside_calls"));

    @Override
    DataSource database() {
        return DATABASE.pool();
    }
}
