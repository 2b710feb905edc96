package io.coordkit.txn.tcc.lists;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlConfirmListTest extends ConfirmListCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                .mySql()
                .createDatabase("lists_" + UUID.randomUUID().toString().substring(0, 8));
    }
}
