package io.coordkit.txn.core;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

/** With the settings of {@link MariaDbSharedDecisionsTest}. */
@Tag("conformance")
class MySqlSharedDecisionsTest extends SharedDecisionCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                        .mySql()
                        .createDatabase("shared_" + UUID.randomUUID().toString().substring(0, 8))
                + "&useServerPrepStmts=true&sessionVariables=sql_mode=''";
    }
}
