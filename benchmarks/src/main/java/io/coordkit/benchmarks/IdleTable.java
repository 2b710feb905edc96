package io.coordkit.benchmarks;

import io.coordkit.internal.sql.Statements;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures what an {@link IdleApplication} costs. PostgreSQL counts the statements itself. Its number of transactions
 * also includes the empty queries that check a connection.
 */
record IdleTable(List<String> rows) {
    private static final int[] SIZES = {0, 1, 10};

    /** Threads that the start has needed end within this time. */
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private static final int SECONDS = 60;
    private static final String OTHERS = "datname LIKE 'idle%'";
    private static final String STATEMENTS =
            "SELECT SUM(calls) FROM pg_stat_statements JOIN pg_database ON oid = dbid WHERE " + OTHERS;
    private static final String TRANSACTIONS =
            "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE " + OTHERS;
    private static final String CONNECTIONS = "SELECT numbackends FROM pg_stat_database WHERE " + OTHERS;

    /** Takes about four minutes. */
    static IdleTable measure() throws Exception {
        List<String> rows = new ArrayList<>();
        for (int size : SIZES) {
            try (PostgreSqlServer server = PostgreSqlServer.start(
                            "--shared_preload_libraries=pg_stat_statements", "--autovacuum=off");
                    Connection watcher = DriverManager.getConnection(server.createDatabase("watcher"));
                    Child application =
                            Child.start(IdleApplication.class, server.createDatabase("idle"), Integer.toString(size))) {
                rows.add(watch(
                        size == 0 ? "only the pool" : "all parts, " + size + " of each",
                        application,
                        Statements.on(watcher)));
            }
        }
        return new IdleTable(rows);
    }

    private static String watch(String title, Child application, Statements server) throws Exception {
        server.execute("CREATE EXTENSION pg_stat_statements");
        application.ask(IdleApplication.THREADS); // waits for the start
        Thread.sleep(SETTLING.toMillis());
        Totals before = Totals.of(application, server);
        List<Double> threads = new ArrayList<>();
        List<Double> borrowed = new ArrayList<>();
        for (int second = 0; second < SECONDS; second++) {
            Thread.sleep(1_000);
            threads.add(Double.valueOf(application.ask(IdleApplication.THREADS)));
            borrowed.add(Double.valueOf(application.ask(IdleApplication.BORROWED)));
        }
        Totals after = Totals.of(application, server);
        return String.format(
                Locale.ROOT,
                "%-24s %12.1f %14.1f %7.0f %11d %8.0f %11.2f",
                title,
                (after.statements - before.statements) / SECONDS,
                (after.transactions - before.transactions) / SECONDS,
                Rounds.median(threads),
                server.one(row -> row.getLong(1), CONNECTIONS),
                Rounds.median(borrowed),
                100 * (after.cpuSeconds - before.cpuSeconds) / SECONDS);
    }

    private record Totals(double statements, double transactions, double cpuSeconds) {
        static Totals of(Child application, Statements server) throws Exception {
            return new Totals(
                    server.one(row -> row.getDouble(1), STATEMENTS),
                    server.one(row -> row.getDouble(1), TRANSACTIONS),
                    Double.parseDouble(application.ask(IdleApplication.CPU_MILLIS)) / 1_000);
        }
    }

    void print() {
        System.out.println();
        System.out.println(
                "an idle application      statements/s transactions/s threads connections borrowed CPU percent");
        rows.forEach(System.out::println);
    }
}
