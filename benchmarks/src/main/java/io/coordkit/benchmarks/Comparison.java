package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What Coordkit and one peer have reached in the same run, as the cells of Markdown tables.
 *
 * @param ours Coordkit's result, with its unit
 * @param peers the peer's result
 * @param ratio how many times as fast as the peer Coordkit was
 * @param remark what readers must know beside the ratio; may be empty
 */
record Comparison(String ours, String peers, Ratio ratio, String remark) {
    private static final String PEER = "peer";
    private static final String RESULT = "RESULT";
    private static final int WARM_UP_TURNS = 5;

    /** Warms both programs up in turns, each for the given time. Few threads leave the compiler processor time. */
    static void warmUp(int threads, Workers coordkit, Workers peer, Duration each) throws Exception {
        Map<String, Workers> programs = RateTable.programs(coordkit, PEER, peer);
        long turn = Rounds.scaled(each).toNanos() / WARM_UP_TURNS;
        for (int i = 0; i < WARM_UP_TURNS; i++) {
            Rounds.warmUp(2, programs, turn - turn / 5);
            Rounds.warmUp(threads, programs, turn / 5);
        }
    }

    /** Compares two clients whose threads have locks of their own. */
    static Comparison ofOwnLocks(int threads, Pair coordkit, Pair peer, Duration warmUp) throws Exception {
        warmUp(threads, Pair.ownNames(coordkit), Pair.ownNames(peer), warmUp);
        return ofRounds(threads, Pair.ownNames(coordkit), Pair.ownNames(peer), Rounds.USUAL_ROUND);
    }

    /** Warms both programs up, and compares their rates in rounds of half a second. */
    static Comparison ofRates(int threads, Workers coordkit, Workers peer, Duration warmUp) throws Exception {
        warmUp(threads, coordkit, peer, warmUp);
        return ofRounds(threads, coordkit, peer, Rounds.LONG_ROUND);
    }

    static Comparison ofRounds(int threads, Workers coordkit, Workers peer, Duration round) throws Exception {
        return ofBatches(threads, 1, coordkit, peer, round);
    }

    /** For programs that make {@code batch} calls each time, because one call is faster than reading the clock. */
    static Comparison ofBatches(int threads, int batch, Workers coordkit, Workers peer, Duration round)
            throws Exception {
        Map<String, List<Double>> rates =
                Rounds.rates(threads, RateTable.programs(coordkit, PEER, peer), Rounds.scaled(round));
        List<Double> ours = Objects.requireNonNull(rates.get(RateTable.COORDKIT));
        List<Double> peers = Objects.requireNonNull(rates.get(PEER));
        return new Comparison(perSecond(ours, batch), perSecond(peers, batch), Ratio.of(ours, peers), "");
    }

    /** Runs a main class in a new JVM, and returns what it has passed to {@link #tellParent}. */
    static Comparison ofProcess(Class<?> main, String argument, String... moreClassPath) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-D"))
                .forEach(command::add);
        String classPath = Stream.concat(Stream.of(System.getProperty("java.class.path")), Stream.of(moreClassPath))
                .collect(Collectors.joining(File.pathSeparator));
        command.addAll(List.of("-cp", classPath, main.getName(), argument));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = process.inputReader()) {
            String[] parts = output.lines().toList().stream()
                    .filter(line -> line.startsWith(RESULT))
                    .findFirst()
                    .orElseThrow(() -> new IOException(main.getSimpleName() + " has ended without a result"))
                    .split("\t", -1);
            Ratio ratio =
                    new Ratio(Double.parseDouble(parts[3]), Double.parseDouble(parts[4]), Double.parseDouble(parts[5]));
            return new Comparison(parts[1], parts[2], ratio, parts[6]);
        }
    }

    void tellParent() {
        System.out.println(); // a child process may have left its last line open
        System.out.println(Stream.of(RESULT, ours, peers, ratio.median(), ratio.low(), ratio.high(), remark)
                .map(String::valueOf)
                .collect(Collectors.joining("\t")));
    }

    /** Compares times in milliseconds, one for each round. */
    static Comparison ofTimes(List<Double> ours, List<Double> peers) {
        double our = Rounds.median(ours);
        double their = Rounds.median(peers);
        return new Comparison(millis(our), millis(their), Ratio.of(speeds(ours), speeds(peers)), against(our, their));
    }

    private static List<Double> speeds(List<Double> times) {
        return times.stream().map(time -> 1 / time).toList();
    }

    Comparison withLongestWaits(double ourMillis, double peersMillis) {
        return new Comparison(ours, peers, ratio, "longest wait " + against(ourMillis, peersMillis));
    }

    /** The ratio and the remark, as one cell. */
    String summary() {
        return number(ratio.median()) + (remark.isEmpty() ? "" : " (" + remark + ")");
    }

    /** Both results, and the ratio with its interval, as three cells. */
    String details() {
        return "%s | %s | %s (%s to %s)"
                .formatted(ours, peers, number(ratio.median()), number(ratio.low()), number(ratio.high()));
    }

    private static String number(double ratio) {
        return String.format(Locale.ROOT, ratio < 0.1 ? "%.3f" : "%.2f", ratio);
    }

    private static String perSecond(List<Double> rates, int batch) {
        return String.format(Locale.ROOT, "%,.0f/s", Rounds.median(rates) * batch);
    }

    private static String against(double ourMillis, double peersMillis) {
        return millis(ourMillis) + " against " + millis(peersMillis);
    }

    private static String millis(double time) {
        return String.format(Locale.ROOT, time < 10 ? "%.1f ms" : "%,.0f ms", time);
    }
}
