package io.coordkit.id.segment;

import io.coordkit.testkit.server.SqlEndpoint;

class MariaDbFailoverTest extends FailoverCases {
    @Override
    SqlEndpoint semiSynchronous() {
        return SqlEndpoint.mariaDbSemiSync();
    }

    @Override
    SqlEndpoint asynchronous() {
        return SqlEndpoint.mariaDb();
    }

    @Override
    boolean showsReplicasToAll() {
        return true;
    }
}
