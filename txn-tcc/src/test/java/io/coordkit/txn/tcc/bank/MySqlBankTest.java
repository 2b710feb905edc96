package io.coordkit.txn.tcc.bank;

import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** On MySQL 9 in containers, which can be disconnected from their networks as well. */
@Tag("conformance")
class MySqlBankTest extends BankCases {
    @Override
    SqlServer startServer() {
        return MySqlServer.startOnOwnNetwork();
    }

    /** MySQL has no limit that applies only to idle transactions. */
    @Override
    String shortTimeouts() {
        return "&socketTimeout=3000&sessionVariables=innodb_lock_wait_timeout=2,wait_timeout=3";
    }

    @Override
    Set<Fault> possible() {
        return EnumSet.allOf(Fault.class);
    }
}
