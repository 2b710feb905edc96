package io.coordkit.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Measures the table of the README: Coordkit with its default settings beside one peer for each kind of work, without a
 * delay and with 1 ms. Prints Markdown. A row that fails does not keep the others from running.
 */
final class ReadmeTable {
    private static final String SUMMARY =
            "| Work | Compared with | Times as fast, no delay | With 1 ms |\n|---|---|---|---|";
    private static final String DETAILS = "| Work | Delay | Coordkit | Peer | Times as fast |\n|---|---|---|---|---|";

    /** The second measurement of a row finds the code compiled. Only its connections and its server are new. */
    private static final Duration SECOND_WARM_UP = Duration.ofSeconds(2);

    private static final List<Row> ROWS = List.of(
            new Row(
                    "Redis",
                    "Redis, 8 threads with their own reentrant locks",
                    "Spring's `RedisLockRegistry`",
                    twice(RedisTable::besideSpring, 15)),
            new Row(
                    "RLock",
                    "Redis, 8 threads with their own reentrant locks",
                    "Redisson's `RLock`",
                    twice(RedisTable::besideRLock, 15)),
            new Row(
                    "Redlock",
                    "Redlock on 3 servers, 8 threads with their own locks",
                    "Redisson",
                    twice(RedisTable::redlockBesideRedisson, 8)),
            new Row("OwnLocks", "PostgreSQL, 8 threads with their own locks", "ShedLock", twice(SqlTable::ownLocks, 5)),
            new Row(
                    "BusyLock",
                    "PostgreSQL, 8 clients that compete for one lock",
                    "ShedLock",
                    twice(SqlTable::busyLock, 3)),
            new Row(
                    "Etcd",
                    "etcd, 80 clients that compete for one lock",
                    "jetcd's `Lock`",
                    twice(EtcdTable::busyLock, 6)),
            new Row(
                    "Segment",
                    "Segment IDs, 1 thread",
                    "CosId",
                    () -> new Results(IdTable.besideCosId(IdBenchmark::strict, IdBenchmark::cosIdChain), null)),
            new Row(
                    "Snowflake",
                    "Snowflake IDs, 1 thread",
                    "CosId",
                    () -> new Results(IdTable.besideCosId(IdBenchmark::snowflake, IdBenchmark::cosIdSnowflake), null)),
            new Row(
                    "Seata",
                    "Try-Confirm-Cancel on PostgreSQL, over the network, 16 threads",
                    "Seata",
                    () -> SeataTable.withAndWithoutDelay(Duration.ofSeconds(45), SECOND_WARM_UP)),
            new Row("Narayana", "Two-phase commit on PostgreSQL, 16 threads", "Narayana", ReadmeTable::twoPhase),
            new Row(
                    "Saga",
                    "A saga with three local steps on PostgreSQL, 16 threads",
                    "DBOS Transact",
                    twice(SagaTable::besideDbos, 17)),
            new Row(
                    "Signal",
                    "From a signal of another process to the saga's next step",
                    "DBOS Transact",
                    twice(SignalTable::fromAnotherProcess, 15)),
            new Row(
                    "Messages",
                    "Messages without keys on PostgreSQL, 16 threads",
                    "Spring Modulith",
                    twice(MessageTable::besideModulith, 14)));

    private final List<String> summary = new ArrayList<>();
    private final List<String> details = new ArrayList<>();
    private final List<Exception> failures = new ArrayList<>();

    /** Starts its servers and programs, warms each program up for the given time, and measures. */
    private interface Measurement {
        Comparison on(Network network, Duration warmUp) throws Exception;
    }

    /** @param delayed null for work that uses no store */
    record Results(Comparison direct, @Nullable Comparison delayed) {}

    private interface Measurements {
        Results run() throws Exception;
    }

    /** @param name chooses the row, as in {@code ReadmeTable.Redis} */
    private record Row(String name, String work, String peer, Measurements measurements) {}

    private ReadmeTable() {}

    private static Measurements twice(Measurement measurement, int warmUpSeconds) {
        return () -> {
            try (Network direct = Network.direct();
                    Network delayed = Network.delayed()) {
                return new Results(
                        measurement.on(direct, Duration.ofSeconds(warmUpSeconds)),
                        measurement.on(delayed, SECOND_WARM_UP));
            }
        };
    }

    private static Results twoPhase() throws Exception {
        return TwoPhaseTable.withNarayana(
                narayana -> twice((network, warmUp) -> TwoPhaseTable.besideNarayana(narayana, network, warmUp), 30)
                        .run());
    }

    /** Measures the chosen rows, which takes about 15 minutes for all. Prints each row as soon as it is measured. */
    static ReadmeTable measure(Predicate<String> isChosen) {
        ReadmeTable table = new ReadmeTable();
        ROWS.stream().filter(row -> isChosen.test("ReadmeTable." + row.name())).forEach(table::measure);
        return table;
    }

    private void measure(Row row) {
        try {
            Results results = row.measurements().run();
            Comparison delayed = results.delayed();
            add(
                    summary,
                    row.work(),
                    row.peer(),
                    results.direct().summary(),
                    delayed == null ? "no store" : delayed.summary());
            add(details, row.work(), "none", results.direct().details());
            if (delayed != null) {
                add(details, "The same", "1 ms", delayed.details());
            }
        } catch (Exception e) {
            System.out.println("ReadmeTable." + row.name() + " has failed: " + e);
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

    /** Prints the table for the README, and the one for the page of the benchmarks. Then throws if a row has failed. */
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
