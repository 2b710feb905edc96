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
 * Compares the current code with the jars of releases. All versions run in this process and use the same servers, where
 * each has its own database.
 */
final class ReleaseTable {
    private static final List<String> RELEASES = List.of("5277d40a", "e350e18e");

    /** The versions warm up in turns, so that none of them is the first to use the shared libraries. */
    private static final int WARM_UP_TURNS = 10;

    private static final Duration WARM_UP_TURN = Rounds.scaled(Duration.ofSeconds(3));

    private ReleaseTable() {}

    /** Takes two and a half minutes. */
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
        for (String release : RELEASES) {
            loaders.put(release, ReleaseLoader.ofRelease(release));
        }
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
