package io.coordkit.benchmarks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs the benchmarks. Prints each result of Coordkit next to the result of a comparable library. Compare only ratios
 * from a single run, because machines differ and are noisy.
 */
public final class Benchmarks {
    private static final String ALL = ".*";

    private Benchmarks() {}

    /**
     * Runs all benchmarks, or those that match the given regular expression. Some benchmarks take long or need slow
     * servers, and run only if an expression is given.
     */
    public static void main(String[] args) throws Exception {
        String chosen = args.length > 0 ? args[0] : ALL;
        LogManager.getLogManager().reset(); // some peers would print log lines
        List<Runnable> tables = new ArrayList<>();
        showPeers(tables, PeerTable.measure(ReadmeTable.ROWS, row -> isNamed(chosen, "ReadmeTable." + row)));
        showPeers(tables, PeerTable.measure(FurtherTable.ROWS, row -> isNamed(chosen, "FurtherTable." + row)));
        if (isChosen(chosen, TransferTable.class)) {
            show(tables, TransferTable.measure()::print);
        }
        if (isChosen(chosen, RedisTable.class)) {
            HeldLocks held = HeldLocks.measure(); // early, while little else is in the heap
            show(tables, RedisTable.measure()::print);
            show(tables, held::print);
        }
        if (isChosen(chosen, EtcdTable.class)) {
            show(tables, EtcdTable.measure()::print);
        }
        if (isChosen(chosen, ZooKeeperTable.class)) {
            show(tables, ZooKeeperTable.measure()::print);
        }
        if (isChosen(chosen, SqlTable.class)) {
            show(tables, SqlTable.measure()::print);
        }
        if (isChosen(chosen, TccRates.class)) {
            show(tables, TccRates.measure()::print);
        }
        if (isChosen(chosen, OverloadTable.class)) {
            show(tables, OverloadTable.measure()::print);
        }
        for (Database database : Database.INSTALLED) {
            if (isNamed(chosen, "FullTables." + database)) {
                show(tables, FullTables.measure(database)::print);
            }
            if (isNamed(chosen, "WaitingTable." + database)) {
                show(tables, WaitingTable.measure(database)::print);
            }
        }
        for (Database database : Database.values()) {
            if (isNamed(chosen, "CostTable." + database)) {
                show(tables, CostTable.measure(database)::print);
            }
        }
        for (ReleaseLoad load : ReleaseLoad.values()) {
            for (Database database : Database.values()) {
                if (isNamed(chosen, "ReleaseTable." + load + "." + database)) {
                    show(tables, ReleaseTable.measure(load, database)::print);
                }
            }
        }
        if (isNamed(chosen, "SagaTable")) {
            show(tables, SagaTable.measure()::print);
        }
        if (isNamed(chosen, "SignalTable.OneProcess")) {
            show(tables, SignalTable.inOneProcess()::print);
        }
        if (isNamed(chosen, "SignalTable.Receivers")) {
            show(tables, SignalTable.withReceivers()::print);
        }
        if (isNamed(chosen, "SignalTable.Commits")) {
            show(tables, HintCostTable.measure()::print);
        }
        if (isNamed(chosen, "MessageTable")) {
            show(tables, MessageTable.measure()::print);
        }
        if (isNamed(chosen, "KafkaTable")) {
            show(tables, KafkaTable.measure()::print);
        }
        if (isNamed(chosen, "BacklogTable")) {
            show(tables, BacklogTable.measure()::print);
        }
        if (isNamed(chosen, "IdleTable")) {
            show(tables, IdleTable.measure()::print);
        }
        if (isNamed(chosen, "ScalingTable")) {
            show(tables, ScalingTable.measure()::print);
        }
        if (isNamed(chosen, "OtherDatabases")) {
            show(tables, SqlTable.measureOthers()::print);
        }
        if (isNamed(chosen, "Growth")) {
            show(tables, EtcdTable.measureGrowth()::print);
            show(tables, ZooKeeperTable.measureGrowth()::print);
        }
        if (isNamed(chosen, "Unfinished")) {
            show(tables, UnfinishedTable.measure()::print);
        }
        if (isChosen(chosen, TccBenchmark.class)) {
            Collection<RunResult> results = runWithJmh(TccBenchmark.class);
            tables.forEach(Runnable::run); // again, because JMH has printed many lines since
            show(tables, () -> TccTable.print(results));
        }
        if (tables.isEmpty()) {
            throw new IllegalArgumentException("No benchmark matches " + chosen);
        }
        System.out.println("On " + Runtime.getRuntime().availableProcessors() + " processors, Java " + Runtime.version()
                + ", servers on loopback");
    }

    /** Prints a table at once, so that a later failure does not lose it. */
    private static void show(List<Runnable> shown, Runnable table) {
        table.run();
        shown.add(table);
    }

    private static void showPeers(List<Runnable> shown, PeerTable table) {
        if (!table.isEmpty()) {
            show(shown, table::print);
        }
    }

    private static boolean isChosen(String pattern, Class<?> benchmark) {
        return Pattern.compile(pattern).matcher(benchmark.getName()).find();
    }

    /** Whether a benchmark that takes long or needs slow servers is chosen. It does not run together with all others. */
    private static boolean isNamed(String pattern, String benchmark) {
        return !pattern.equals(ALL)
                && Pattern.compile(pattern).matcher(benchmark).find();
    }

    private static Collection<RunResult> runWithJmh(Class<?> benchmark) throws RunnerException {
        return new Runner(new OptionsBuilder()
                        .include(benchmark.getName())
                        .forks(1)
                        .warmupIterations(1)
                        .warmupTime(TimeValue.seconds(3))
                        .measurementIterations(3)
                        .measurementTime(TimeValue.milliseconds(700))
                        .build())
                .run();
    }
}
