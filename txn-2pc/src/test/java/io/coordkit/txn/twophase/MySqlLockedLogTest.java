package io.coordkit.txn.twophase;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlLockedLogTest extends LockedLogCases {
    MySqlLockedLogTest() {
        super(Servers.shared().mySql());
    }
}
