package io.coordkit.benchmarks;

import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.time.Duration;

/** Compares how many messages per second Coordkit and Spring Modulith send and deliver, on the same pool. */
final class MessageTable {
    private MessageTable() {}

    /** Sixteen threads send messages without keys. */
    static Comparison besideModulith(Network network, Duration warmUp) throws Exception {
        Traffic traffic = new Traffic();
        try (SqlServer server = Database.POSTGRESQL.start();
                Bank bank = Bank.create(network.createDatabase(server, "bank"));
                Outbox outbox = SqlOutbox.builder(bank.pool()).open();
                ModulithMessages modulith = ModulithMessages.toListener(bank, traffic)) {
            Comparison rates = Comparison.ofRates(
                    16, OutboxMessages.through(outbox, bank, traffic, false), modulith.workers(), warmUp);
            checkDeliveries(bank, traffic, "coordkit_outbox", "event_publication");
            return rates;
        }
    }

    private static void checkDeliveries(Bank bank, Traffic traffic, String... tables) throws SQLException {
        for (String name : tables) {
            Patiently.await("an empty table " + name, Duration.ofMinutes(1), () -> isEmpty(bank, name));
        }
        bank.checkBalances(traffic.sent());
    }

    static boolean isEmpty(Bank bank, String table) {
        try {
            return bank.number("SELECT COUNT(*) FROM " + table) == 0;
        } catch (SQLException e) {
            throw new IllegalStateException("The table " + table + " could not be read", e);
        }
    }
}
