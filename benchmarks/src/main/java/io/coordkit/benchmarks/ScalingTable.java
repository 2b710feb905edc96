package io.coordkit.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.coordkit.testkit.server.SqlServer;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Measures the total rate of sagas and messages with 1, 2, 4 and 8 processes on one PostgreSQL database. In each round,
 * more and more processes join.
 */
record ScalingTable(List<String> rows) {
    private static final List<Integer> PROCESSES = List.of(1, 2, 4, 8);
    private static final int ROUNDS = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration SETTLING = Duration.ofSeconds(1);
    private static final Duration TURN = Duration.ofSeconds(2);

    /** @param busy the used part of the machine's processors */
    private record Turn(int processes, double perSecond, double busy) {}

    /** Takes about five minutes. */
    static ScalingTable measure() throws Exception {
        List<String> rows = new ArrayList<>();
        List<Child> processes = new ArrayList<>();
        try (SqlServer server = Database.POSTGRESQL.start()) {
            String url = server.createDatabase("bank");
            try (Bank bank = Bank.create(url)) {
                while (processes.size() < PROCESSES.get(PROCESSES.size() - 1)) {
                    processes.add(Child.start(ScalingProcess.class, url));
                }
                for (SharedLoad load : SharedLoad.values()) {
                    rows.add(row(load, bank, processes));
                    bank.execute("TRUNCATE coordkit_saga, coordkit_outbox");
                }
            } finally {
                processes.forEach(Child::close);
            }
        }
        return new ScalingTable(rows);
    }

    private static String row(SharedLoad load, Bank bank, List<Child> processes) throws Exception {
        List<Turn> turns = new ArrayList<>();
        long missing = load.backlog;
        for (int round = 0; round <= ROUNDS; round++) {
            load.add(bank, missing);
            long before = load.progress(bank).done();
            if (round == 0) {
                Child.askAll(processes, load.name());
                Thread.sleep(WARM_UP.toMillis());
            } else {
                turns.addAll(round(load, bank, processes));
            }
            Child.askAll(processes, ScalingProcess.STOP);
            missing = Math.min(load.backlog, load.progress(bank).done() - before);
            if (round > 0 && missing > 0 && missing == load.backlog) {
                throw new IllegalStateException("The backlog was too small. The measurement is not valid");
            }
        }
        StringBuilder row = new StringBuilder(String.format("%-40s", load.title));
        for (int count : PROCESSES) {
            List<Turn> alike =
                    turns.stream().filter(turn -> turn.processes == count).toList();
            row.append(String.format(
                    Locale.ROOT, "%7.0f (%3.0f %%)", median(alike, Turn::perSecond), 100 * median(alike, Turn::busy)));
        }
        return row.toString();
    }

    private static List<Turn> round(SharedLoad load, Bank bank, List<Child> processes) throws Exception {
        List<Turn> turns = new ArrayList<>();
        int working = 0;
        for (int count : PROCESSES) {
            Child.askAll(processes.subList(working, count), load.name());
            working = count;
            turns.add(turn(count, load, bank));
        }
        return turns;
    }

    private static Turn turn(int processes, SharedLoad load, Bank bank) throws SQLException, InterruptedException {
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        Thread.sleep(SETTLING.toMillis());
        machine.getCpuLoad(); // the next call reports the time since this one
        SharedLoad.Progress before = load.progress(bank);
        Thread.sleep(TURN.toMillis());
        SharedLoad.Progress after = load.progress(bank);
        return new Turn(
                processes, (after.done() - before.done()) / (after.seconds() - before.seconds()), machine.getCpuLoad());
    }

    private static double median(List<Turn> turns, ToDoubleFunction<Turn> value) {
        return Rounds.median(turns.stream().mapToDouble(value).boxed().toList());
    }

    void print() {
        System.out.printf("%n%-40s", "per second (busy processors); processes:");
        PROCESSES.forEach(count -> System.out.printf("%7d%8s", count, ""));
        System.out.println();
        rows.forEach(System.out::println);
    }
}
