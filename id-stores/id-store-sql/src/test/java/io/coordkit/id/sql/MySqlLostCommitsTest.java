package io.coordkit.id.sql;

import io.coordkit.testkit.server.SqlEndpoint;
import org.junit.jupiter.api.Tag;

@Tag("conformance")
class MySqlLostCommitsTest extends LostCommitsCases {
    @Override
    SqlEndpoint asynchronous() {
        return SqlEndpoint.mySql();
    }
}
