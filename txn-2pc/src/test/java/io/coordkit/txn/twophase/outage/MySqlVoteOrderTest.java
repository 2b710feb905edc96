package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlVoteOrderTest extends VoteOrderCases {
    MySqlVoteOrderTest() {
        super(Servers.shared().mySql());
    }
}
