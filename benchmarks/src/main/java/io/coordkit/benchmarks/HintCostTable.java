package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures what the wake-ups of other processes cost the sender. 16 threads commit transactions that update an account,
 * and send a message to a destination of other processes. In the database for comparison, the account may not call
 * {@code pg_xact_status}, so Coordkit only polls there.
 */
final class HintCostTable {
    private static final int THREADS = 16;
    private static final Duration ROUND = Rounds.scaled(Duration.ofSeconds(1));
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(4));
    private static final String DESTINATION = "mail";

    private final List<String> rows = new ArrayList<>();

    private HintCostTable() {}

    /** One database with its sender and its receivers. */
    private static final class Side implements AutoCloseable {
        private final Bank bank;
        private final DefaultPools pools;
        private final Outbox sender;
        private final LongAdder sent = new LongAdder();
        private final LongAdder delivered = new LongAdder();
        private final int receivers;

        Side(SqlServer server, String name, boolean hasHints, int receivers) throws SQLException {
            String url = server.createDatabase(name);
            bank = Bank.create(url, 1);
            bank.execute("CREATE ROLE " + name + "; GRANT ALL ON SCHEMA public TO " + name
                    + "; GRANT ALL ON account TO " + name);
            if (!hasHints) {
                bank.execute("REVOKE EXECUTE ON FUNCTION pg_xact_status FROM PUBLIC");
            }
            pools = new DefaultPools(url + "&options=-c%20role=" + name);
            sender = open();
            this.receivers = receivers;
            for (int i = 0; i < receivers; i++) {
                open().deliverTo(DESTINATION, message -> delivered.increment());
            }
        }

        private Outbox open() {
            Outbox outbox = SqlOutbox.builder(pools.open()).open();
            pools.closeFirst(outbox::close);
            return outbox;
        }

        /** The rest of the deliveries is not a part of the round, and does not disturb the next one. */
        double rate(Duration time) throws Exception {
            Workers sending = thread -> () -> {
                sender.inTransaction(connection -> {
                    Bank.update(connection, Bank.CREDIT, Bank.anyAccount());
                    return sender.send(connection, DESTINATION, null, new byte[16]);
                });
                sent.increment();
            };
            double rate = Rounds.run(THREADS, sending, time.toNanos());
            if (receivers == 0) {
                bank.execute("TRUNCATE coordkit_outbox");
                delivered.add(sent.sum() - delivered.sum());
            }
            Patiently.await("the deliveries", Duration.ofMinutes(1), () -> delivered.sum() >= sent.sum());
            return rate;
        }

        @Override
        public void close() throws SQLException {
            try (bank;
                    pools) {
                bank.checkBalances(sent.sum());
            }
        }
    }

    /** Takes two minutes. */
    static HintCostTable measure() throws Exception {
        HintCostTable table = new HintCostTable();
        for (int receivers : List.of(0, 1, 16)) {
            try (SqlServer server = PostgreSqlServer.start(
                            "--shared_buffers=1GB", "--max_wal_size=4GB", "--max_connections=400");
                    Side hinted = new Side(server, "hinted", true, receivers);
                    Side polled = new Side(server, "polled", false, receivers)) {
                for (Side side : List.of(hinted, polled)) {
                    double _ = side.rate(WARM_UP);
                }
                table.compare(receivers, hinted, polled);
            }
        }
        return table;
    }

    private void compare(int receivers, Side hinted, Side polled) throws Exception {
        List<Double> withHints = new ArrayList<>();
        List<Double> without = new ArrayList<>();
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            withHints.add(hinted.rate(ROUND));
            without.add(polled.rate(ROUND));
        }
        rows.add(String.format(
                Locale.ROOT,
                "%-12d %12.0f %12.0f %s",
                receivers,
                Rounds.median(withHints),
                Rounds.median(without),
                Ratio.of(withHints, without)));
    }

    void print() {
        System.out.printf("%ncommits per second%n%-12s %12s %12s %s%n", "receivers", "wake-ups", "polls", Ratio.HEADER);
        rows.forEach(System.out::println);
    }
}
