package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.Servers;

class MariaDbVoteOrderTest extends VoteOrderCases {
    MariaDbVoteOrderTest() {
        super(Servers.shared().mariaDb());
    }
}
