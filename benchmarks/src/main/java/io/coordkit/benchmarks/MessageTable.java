package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares how many messages per second Coordkit, Spring Modulith and plain JDBC send and deliver, and how long a message
 * takes. All use the same database and the same pool.
 */
final class MessageTable {
    private static final String WITH_KEYS = "with keys";
    private static final Duration ROUND = Rounds.scaled(TransferTable.ROUND);
    private static final Duration ROUND_OF_DELAYS = Rounds.scaled(Duration.ofMillis(700));
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(18));
    private static final Duration WARM_UP_OF_ALL = Rounds.scaled(Duration.ofSeconds(2));

    private MessageTable() {}

    /** Takes two minutes and a quarter. */
    static RateTable measure() throws Exception {
        RateTable table = new RateTable("messages per second");
        Traffic traffic = new Traffic();
        try (SqlServer server = Database.POSTGRESQL.start();
                Bank bank = Bank.create(server.createDatabase("bank"));
                Outbox outbox = SqlOutbox.builder(bank.pool()).open();
                ModulithMessages modulith = ModulithMessages.toListener(bank, traffic);
                MinimalMessages minimal = new MinimalMessages(bank, traffic)) {
            Map<String, Workers> programs = RateTable.programs(
                    OutboxMessages.through(outbox, bank, traffic, false), "Modulith", modulith.workers());
            Rounds.warmUp(2, programs, WARM_UP.toNanos());
            programs.put(WITH_KEYS, OutboxMessages.through(outbox, bank, traffic, true));
            programs.put("minimal", minimal.workers());
            Rounds.warmUp(16, programs, WARM_UP_OF_ALL.toNanos()); // each connection prepares its statements
            for (int threads : new int[] {1, 16}) {
                Map<String, List<Double>> rates = Rounds.rates(threads, programs, ROUND);
                List<Double> withKeys = rates.remove(WITH_KEYS);
                table.add("without keys, threads: " + threads, rates);
                rates.put(RateTable.COORDKIT, withKeys);
                table.add("with keys, threads: " + threads, rates);
            }
            measureDelays(table, traffic, programs);
            checkDeliveries(bank, traffic, "coordkit_outbox", "event_publication", "message");
        }
        return table;
    }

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

    private static void measureDelays(RateTable table, Traffic traffic, Map<String, Workers> programs)
            throws Exception {
        Map<String, List<Double>> delays = new LinkedHashMap<>();
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            for (Map.Entry<String, Workers> each : programs.entrySet()) {
                delays.computeIfAbsent(each.getKey(), name -> new ArrayList<>())
                        .addAll(traffic.delays(each.getValue(), ROUND_OF_DELAYS));
            }
        }
        delays.forEach((name, millis) -> {
            millis.sort(null);
            table.note(String.format(
                    Locale.ROOT,
                    "From commit to delivery, %-10s median %6.2f ms, 99th percentile %6.2f ms, of %d messages",
                    name + ":",
                    Rounds.median(millis),
                    millis.get(millis.size() * 99 / 100),
                    millis.size()));
        });
    }

    static boolean isEmpty(Bank bank, String table) {
        try {
            return bank.number("SELECT COUNT(*) FROM " + table) == 0;
        } catch (SQLException e) {
            throw new IllegalStateException("The table " + table + " could not be read", e);
        }
    }
}
