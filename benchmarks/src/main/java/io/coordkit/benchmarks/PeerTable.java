package io.coordkit.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A table in Markdown that shows Coordkit beside one peer for each kind of work, without a delay and with 1 ms. A row
 * that fails does not keep the others from running.
 */
final class PeerTable {
    private static final String SUMMARY =
            "| Work | Compared with | Times as fast, no delay | With 1 ms |\n|---|---|---|---|";
    private static final String DETAILS = "| Work | Delay | Coordkit | Peer | Times as fast |\n|---|---|---|---|---|";

    /** The second measurement of a row finds the code compiled. Only its connections and its server are new. */
    private static final Duration SECOND_WARM_UP = Duration.ofSeconds(3);

    private final List<String> summary = new ArrayList<>();
    private final List<String> details = new ArrayList<>();
    private final List<Exception> failures = new ArrayList<>();

    /** Starts its servers and programs, warms each program up for the given time, and measures. */
    interface Measurement {
        Comparison on(Network network, Duration warmUp) throws Exception;
    }

    /** @param delayed null for work that does not wait for a store */
    record Results(Comparison direct, @Nullable Comparison delayed) {}

    interface Measurements {
        Results run() throws Exception;
    }

    /** @param name chooses the row, as in {@code ReadmeTable.Seata} */
    record Row(String name, String work, String peer, Measurements measurements) {}

    private PeerTable() {}

    static Measurements twice(Measurement measurement, int warmUpSeconds) {
        return () -> {
            try (Network direct = Network.direct();
                    Network delayed = Network.delayed()) {
                return new Results(
                        measurement.on(direct, Duration.ofSeconds(warmUpSeconds)),
                        measurement.on(delayed, SECOND_WARM_UP));
            }
        };
    }

    /** Measures the chosen rows, and prints each as soon as it is measured. */
    static PeerTable measure(List<Row> rows, Predicate<String> isChosen) {
        PeerTable table = new PeerTable();
        rows.stream().filter(row -> isChosen.test(row.name())).forEach(table::measure);
        return table;
    }

    private void measure(Row row) {
        try {
            Results results = row.measurements().run();
            Comparison delayed = results.delayed();
            add(summary, row.work(), row.peer(), results.direct().summary(), delayed == null ? "" : delayed.summary());
            add(
                    details,
                    row.work() + ", against " + row.peer(),
                    "none",
                    results.direct().details());
            if (delayed != null) {
                add(details, "The same", "1 ms", delayed.details());
            }
        } catch (Exception e) {
            System.out.println("The row " + row.name() + " has failed: " + e);
            failures.add(e);
        }
    }

    private static void add(List<String> table, String... cells) {
        String line = "| " + String.join(" | ", cells) + " |";
        table.add(line);
        System.out.println(line);
    }

    boolean isEmpty() {
        return summary.isEmpty() && failures.isEmpty();
    }

    /** Prints the ratios alone, and then with the rates and intervals. Then throws if a row has failed. */
    void print() {
        System.out.printf("%n%s%n%s%n", SUMMARY, String.join("\n", summary));
        System.out.printf("%n%s%n%s%n", DETAILS, String.join("\n", details));
        if (!failures.isEmpty()) {
            IllegalStateException incomplete = new IllegalStateException("The table lacks the rows that have failed");
            failures.forEach(incomplete::addSuppressed);
            throw incomplete;
        }
    }
}
