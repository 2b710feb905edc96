package io.coordkit.txn.tcc.bank;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.SqlServer;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** On MariaDB. */
@Tag("extended")
class BankTest extends BankCases {
    @Override
    SqlServer startServer() {
        return MariaDbServer.start();
    }

    @Override
    String shortTimeouts() {
        return "&socketTimeout=3000&sessionVariables=innodb_lock_wait_timeout=2,idle_transaction_timeout=2";
    }

    @Override
    Set<Fault> possible() {
        return TestSize.isFull()
                ? EnumSet.complementOf(EnumSet.of(Fault.SERVER_DISCONNECTED))
                : EnumSet.of(Fault.PROCESS_KILLED, Fault.SERVER_KILLED, Fault.REPLIES_LOST);
    }
}
