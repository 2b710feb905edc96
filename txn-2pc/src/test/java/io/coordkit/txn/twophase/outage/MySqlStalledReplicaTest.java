package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.SqlEndpoint;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlStalledReplicaTest extends StalledReplicaCases {
    MySqlStalledReplicaTest() {
        super(SqlEndpoint.mySqlSemiSync());
    }
}
