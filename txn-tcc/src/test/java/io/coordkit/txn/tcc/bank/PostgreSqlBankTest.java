package io.coordkit.txn.tcc.bank;

import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** On PostgreSQL. */
@Tag("soak")
class PostgreSqlBankTest extends BankCases {
    @Override
    SqlServer startServer() {
        return PostgreSqlServer.start();
    }

    @Override
    String shortTimeouts() {
        return "&socketTimeout=3&options=-c%20lock_timeout=2s%20-c%20idle_in_transaction_session_timeout=2s"
                + "%20-c%20deadlock_timeout=100ms";
    }

    @Override
    Set<Fault> possible() {
        return EnumSet.complementOf(EnumSet.of(Fault.SERVER_DISCONNECTED));
    }
}
