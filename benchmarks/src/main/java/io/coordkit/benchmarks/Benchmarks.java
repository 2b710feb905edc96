package io.coordkit.benchmarks;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.logging.LogManager;
import java.util.regex.Pattern;

/**
 * Runs the benchmarks. Prints each result of Coordkit next to the result of a comparable library. Compare only ratios
 * from a single run, because machines differ and are noisy.
 */
public final class Benchmarks {
    private final Predicate<String> isChosen;
    private int tables;

    private Benchmarks(String chosen) {
        isChosen = Pattern.compile(chosen).asPredicate();
    }

    /** Runs the tables and rows whose names match the given regular expression. */
    public static void main(String[] args) throws Exception {
        LogManager.getLogManager().reset(); // some peers would print log lines
        Benchmarks run = new Benchmarks(args[0]);
        run.table("HeldLocks", () -> HeldLocks.measure()::print); // first, while little else is in the heap
        run.rows("ReadmeTable", ReadmeTable.ROWS);
        run.rows("LockTable", LockTable.ROWS);
        run.rows("FurtherTable", FurtherTable.ROWS);
        run.table("OverloadTable", () -> OverloadTable.measure()::print);
        for (Database database : Database.INSTALLED) {
            run.table("WaitingTable." + database, () -> WaitingTable.measure(database)::print);
        }
        run.table("KafkaTable", () -> KafkaTable.measure()::print);
        run.table("IdleTable", () -> IdleTable.measure()::print);
        run.table("ScalingTable", () -> ScalingTable.measure()::print);
        if (run.tables == 0) {
            throw new IllegalArgumentException("No benchmark matches " + args[0]);
        }
        System.out.println("On " + Runtime.getRuntime().availableProcessors() + " processors, Java " + Runtime.version()
                + ", servers on loopback");
    }

    /** @param measurement returns the action that prints its result */
    private void table(String name, Callable<Runnable> measurement) throws Exception {
        if (isChosen.test(name)) {
            measurement.call().run();
            tables++;
        }
    }

    private void rows(String name, List<PeerTable.Row> rows) {
        PeerTable table = PeerTable.measure(rows, row -> isChosen.test(name + "." + row));
        if (!table.isEmpty()) {
            table.print();
            tables++;
        }
    }
}
