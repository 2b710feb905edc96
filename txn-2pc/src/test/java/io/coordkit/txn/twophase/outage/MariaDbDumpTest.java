package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("variant")
class MariaDbDumpTest extends DumpCases {
    MariaDbDumpTest() {
        super(Servers.shared().mariaDb());
    }
}
