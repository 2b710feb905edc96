package io.coordkit.benchmarks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs the benchmarks. Prints each result of Coordkit next to the result of a comparable library. Compare only ratios
 * from a single run, because machines differ and are noisy.
 *
 * <p>The name of a benchmark method ends with the measured implementation: {@code handOverCoordkit},
 * {@code handOverPeer}.
 */
public final class Benchmarks {
    private static final String ALL = ".*";
    private static final List<String> IMPLEMENTATIONS = List.of("Coordkit", "Peer");
    private static final String IDS = "\\.Id";
    private static final String OTHERS = "Lock|Tcc";
    /** Each method of these JMH benchmarks starts a slow server. */
    private static final String ONLY_IF_NAMED = "(Etcd|ZooKeeper)LockBenchmark";

    private static final double MICROS = 1e6;

    private Benchmarks() {}

    /**
     * Runs all benchmarks, or those that match the given regular expression. Some benchmarks take long or need slow
     * servers, and run only if an expression is given.
     */
    public static void main(String[] args) throws Exception {
        String chosen = args.length > 0 ? args[0] : ALL;
        LogManager.getLogManager().reset(); // some peers would print log lines
        List<Runnable> tables = new ArrayList<>();
        ReadmeTable readme = ReadmeTable.measure(row -> isNamed(chosen, row));
        if (!readme.isEmpty()) {
            show(tables, readme::print);
        }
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
        if (isNamed(chosen, "SeataTable")) {
            show(tables, SeataTable.measure()::print);
        }
        for (Database database : Database.values()) {
            if (isNamed(chosen, "FullTables." + database)) {
                show(tables, FullTables.measure(database)::print);
            }
            if (isNamed(chosen, "WaitingTable." + database)) {
                show(tables, WaitingTable.measure(database)::print);
            }
            if (isNamed(chosen, "CostTable." + database)) {
                show(tables, CostTable.measure(database)::print);
            }
        }
        List<Database> forTwoPhase = Stream.of(Database.values())
                .filter(database -> isNamed(chosen, "TwoPhaseTable." + database))
                .toList();
        if (!forTwoPhase.isEmpty()) {
            show(tables, TwoPhaseTable.measure(forTwoPhase)::print);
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
        List<RunResult> results = new ArrayList<>(run(chosen, OTHERS, 1)); // ids need little time to warm up
        results.addAll(run(chosen, chosen.equals(ALL) ? IDS + "|" + ONLY_IF_NAMED : IDS, 3));
        if (results.isEmpty() && tables.isEmpty()) {
            throw new IllegalArgumentException("No benchmark matches " + chosen);
        }
        IdTable.print(results);
        TccTable.print(results);
        printPairs(results);
        if (!results.isEmpty()) {
            tables.forEach(Runnable::run); // again, because JMH has printed many lines since
        }
        System.out.println("On " + Runtime.getRuntime().availableProcessors() + " processors, Java " + Runtime.version()
                + ", servers on loopback");
    }

    /** Prints a table at once, so that a later failure does not lose it. */
    private static void show(List<Runnable> shown, Runnable table) {
        table.run();
        shown.add(table);
    }

    private static boolean isChosen(String pattern, Class<?> benchmark) {
        return Pattern.compile(pattern).matcher(benchmark.getName()).find();
    }

    /** Whether a benchmark that takes long or needs slow servers is chosen. It does not run together with all others. */
    private static boolean isNamed(String pattern, String benchmark) {
        return !pattern.equals(ALL)
                && Pattern.compile(pattern).matcher(benchmark).find();
    }

    /** Runs the chosen benchmarks, except those that match the other pattern. There may be none. */
    private static Collection<RunResult> run(String chosen, String except, int warmUpSeconds) throws RunnerException {
        try {
            return new Runner(new OptionsBuilder()
                            .include(chosen)
                            .exclude(except)
                            .forks(1)
                            .warmupIterations(1)
                            .warmupTime(TimeValue.seconds(warmUpSeconds))
                            .measurementIterations(3)
                            .measurementTime(TimeValue.milliseconds(700))
                            .build())
                    .run();
        } catch (NoBenchmarksException none) {
            return List.of();
        }
    }

    private static void printPairs(Collection<RunResult> results) {
        Map<String, Map<String, Double>> rows = new TreeMap<>();
        results.forEach(result -> add(rows, result));
        if (rows.isEmpty()) {
            return;
        }
        System.out.printf("%n%-22s %14s %14s %8s%n", "microseconds each", "Coordkit", "peer", "faster");
        rows.forEach(Benchmarks::print);
    }

    private static void add(Map<String, Map<String, Double>> rows, RunResult result) {
        String benchmark = result.getParams().getBenchmark();
        String[] parts = benchmark.split("\\.", -1);
        String store = parts[parts.length - 2].replace("LockBenchmark", "").toLowerCase(Locale.ROOT);
        String method = parts[parts.length - 1];
        IMPLEMENTATIONS.stream()
                .filter(method::endsWith)
                .max(Comparator.comparing(String::length))
                .ifPresent(who -> rows.computeIfAbsent(
                                store + " " + method.substring(0, method.length() - who.length()),
                                key -> new TreeMap<>())
                        .put(who, micros(result)));
    }

    /** The time per operation, even if eight threads run. Some benchmarks measure the time themselves. */
    private static double micros(RunResult result) {
        @SuppressWarnings("rawtypes") // JMH declares the raw type
        Map<String, Result> own = result.getSecondaryResults();
        Result<?> nanos = own.get("waitedNanos");
        Result<?> count = own.get("handOvers");
        return nanos != null && count != null
                ? nanos.getScore() / count.getScore() / 1_000
                : MICROS / result.getPrimaryResult().getScore();
    }

    private static void print(String what, Map<String, Double> row) {
        Double ours = row.get("Coordkit");
        if (ours != null) {
            Double peer = row.get("Peer");
            System.out.printf(
                    Locale.ROOT,
                    "%-22s %14.2f %14s %8s%n",
                    what,
                    ours,
                    text(peer),
                    text(peer == null ? null : peer / ours));
        }
    }

    private static String text(@Nullable Double number) {
        return number == null ? "-" : String.format(Locale.ROOT, "%.2f", number);
    }
}
