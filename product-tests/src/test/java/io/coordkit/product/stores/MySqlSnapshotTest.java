package io.coordkit.product.stores;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

/** Unlike on MariaDB, a query of the information schema starts a snapshot here. */
@Tag("conformance")
class MySqlSnapshotTest extends SnapshotCases {
    MySqlSnapshotTest() {
        super(Servers.shared()
                .mySql()
                .createDatabase("snapshot_" + UUID.randomUUID().toString().substring(0, 8)));
    }
}
