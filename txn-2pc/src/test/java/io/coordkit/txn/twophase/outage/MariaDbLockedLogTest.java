package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.Servers;

class MariaDbLockedLogTest extends LockedLogCases {
    MariaDbLockedLogTest() {
        super(Servers.shared().mariaDb());
    }
}
