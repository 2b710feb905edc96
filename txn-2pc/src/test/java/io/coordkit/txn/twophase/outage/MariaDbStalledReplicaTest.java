package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.SqlEndpoint;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MariaDbStalledReplicaTest extends StalledReplicaCases {
    MariaDbStalledReplicaTest() {
        super(SqlEndpoint.mariaDbSemiSync());
    }
}
