package io.coordkit.txn.core;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;

/** The server derives the types of the parameters itself, and would change unfit values without an error. */
class MariaDbSharedDecisionsTest extends SharedDecisionCases {
    @Override
    String newDatabase() {
        return Servers.shared()
                        .mariaDb()
                        .createDatabase("shared_" + UUID.randomUUID().toString().substring(0, 8))
                + "&useServerPrepStmts=true&sessionVariables=sql_mode=''";
    }
}
