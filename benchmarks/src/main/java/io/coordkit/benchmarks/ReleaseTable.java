package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the current code with the jars of the last release. Both versions run in this process and use the same servers, where
 * each has its own database.
 */
final class ReleaseTable {
    /** The versions warm up in turns, so that neither of them is the first to use the shared libraries. */
    private static final int WARM_UP_TURNS = 10;

    private static final Duration WARM_UP_TURN = Rounds.scaled(Duration.ofSeconds(3));

    private ReleaseTable() {}

    /** Takes two minutes. */
    static RateTable measure(ReleaseLoad load, Database database) throws Exception {
        RateTable table = new RateTable(load + " per second", Rounds.scaled(TransferTable.ROUND));
        Deque<AutoCloseable> parts = new ArrayDeque<>();
        try {
            Map<String, Workers> versions = open(load, database, parts);
            for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
                Rounds.warmUp(2, versions, WARM_UP_TURN.toNanos());
            }
            for (int threads : new int[] {1, 16, 64}) {
                table.measure(database + ", threads: " + threads, threads, versions);
            }
        } finally {
            close(parts);
        }
        return table;
    }

    private static Map<String, Workers> open(ReleaseLoad load, Database database, Deque<AutoCloseable> parts)
            throws Exception {
        List<SqlServer> servers = new ArrayList<>();
        while (servers.size() < load.servers()) {
            SqlServer server = database.start();
            parts.push(server);
            servers.add(server);
        }
        Map<String, ReleaseLoader> loaders = new LinkedHashMap<>();
        loaders.put(RateTable.COORDKIT, ReleaseLoader.ofCurrentCode());
        loaders.put("Last release", ReleaseLoader.ofLastRelease());
        Map<String, Workers> versions = new LinkedHashMap<>();
        for (Map.Entry<String, ReleaseLoader> each : loaders.entrySet()) {
            List<String> urls = servers.stream()
                    .map(server -> server.createDatabase("bank" + versions.size()))
                    .toList();
            versions.put(each.getKey(), load.openOn(each.getValue(), urls, parts));
        }
        return versions;
    }

    /** Closes all parts, also if one of them fails. */
    private static void close(Deque<AutoCloseable> parts) throws Exception {
        if (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } finally {
                close(parts);
            }
        }
    }
}
