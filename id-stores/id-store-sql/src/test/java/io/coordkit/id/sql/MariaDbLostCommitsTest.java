package io.coordkit.id.sql;

import io.coordkit.testkit.server.SqlEndpoint;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MariaDbLostCommitsTest extends LostCommitsCases {
    @Override
    SqlEndpoint asynchronous() {
        return SqlEndpoint.mariaDb();
    }
}
