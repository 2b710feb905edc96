package io.coordkit.id.segment;

import io.coordkit.testkit.server.SqlEndpoint;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlFailoverTest extends FailoverCases {
    @Override
    SqlEndpoint semiSynchronous() {
        return SqlEndpoint.mySqlSemiSync();
    }

    @Override
    SqlEndpoint asynchronous() {
        return SqlEndpoint.mySql();
    }

    @Override
    boolean showsReplicasToAll() {
        return false;
    }
}
