package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlLockedLogTest extends LockedLogCases {
    MySqlLockedLogTest() {
        super(Servers.shared().mySql());
    }
}
