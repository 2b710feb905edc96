package io.coordkit.txn.twophase.outage;

import io.coordkit.testkit.server.SqlEndpoint;

class MariaDbStalledReplicaTest extends StalledReplicaCases {
    MariaDbStalledReplicaTest() {
        super(SqlEndpoint.mariaDbSemiSync());
    }
}
