package io.coordkit.testkit;

import static java.util.stream.Collectors.joining;

import io.coordkit.testkit.ConformanceMatrix.Cell;
import io.coordkit.testkit.ConformanceMatrix.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes the table of {@code coord-testkit/CONFORMANCE.md}, from the results that full runs of
 * {@code scripts/conformance} on the oldest and the newest servers have left in {@code target}.
 */
final class ConformancePage {
    static final String BEGIN = "<!-- begin of the results; make conformance-table writes them -->\n";
    static final String END = "<!-- end of the results -->";

    /** The titles of the groups of contracts, by the beginning of their names. */
    private static final Map<String, String> TITLES = Map.ofEntries(
            Map.entry("LockBackend", "Locks"),
            Map.entry("LockProcesses", "Locks with many processes, waiters and threads"),
            Map.entry("LockLateMessages", "Locks with delayed and lost messages"),
            Map.entry("IdGenerator", "ID generators"),
            Map.entry("RangeAllocator", "Stores of ID segments"),
            Map.entry("WorkerLease", "Stores of Snowflake worker IDs"),
            Map.entry("TxnLog", "Transaction logs"),
            Map.entry("Participant", "TCC participants"),
            Map.entry("Outside", "TCC participants with external calls"),
            Map.entry("Chain", "TCC participants that call children"),
            Map.entry("SagaParticipant", "Saga participants"),
            Map.entry("Coordinator", "Coordinators of TCC and two-phase commit"),
            Map.entry("Call", "Calls inside a TCC transaction"),
            Map.entry("TwoPhase", "Two-phase commit"),
            Map.entry("XaParticipant", "XA participants"),
            Map.entry("Saga", "Sagas"),
            Map.entry("Outbox", "Transactional outbox"),
            Map.entry("Surroundings", "The application's own pool, schema and account"),
            Map.entry("Facade", "The bank test of the facade"));

    private final ConformanceMatrix oldest;
    private final ConformanceMatrix newest;

    private ConformancePage(ConformanceMatrix oldest, ConformanceMatrix newest) {
        this.oldest = oldest;
        this.newest = newest;
    }

    /** Runs in the root of the repository. The exit status is 1 if the results are rejected. */
    public static void main(String[] args) throws IOException {
        try {
            write(Path.of(""), Path.of("target"), Path.of("coord-testkit/CONFORMANCE.md"));
        } catch (IllegalStateException rejected) {
            System.err.println(rejected.getMessage());
            System.exit(1);
        }
    }

    /**
     * Replaces the text between the markers of the page.
     *
     * @throws IllegalStateException if a run is missing, incomplete or failed; the page then stays as it is
     */
    static void write(Path repository, Path target, Path page) throws IOException {
        ConformanceMatrix newest = read(repository, target.resolve("conformance"), "newest");
        ConformanceMatrix oldest = read(repository, target.resolve("conformance-oldest"), "oldest");
        String text = Files.readString(page);
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalStateException(page + " must have the lines " + BEGIN.strip() + " and " + END);
        }
        String results = new ConformancePage(oldest, newest).markdown();
        Files.writeString(page, text.substring(0, begin) + BEGIN + "\n" + results + "\n\n" + text.substring(end));
    }

    private static ConformanceMatrix read(Path repository, Path results, String versions) throws IOException {
        String remedy = ". Run this in full, with Docker, PgBouncer and Node.js: make conformance VERSIONS=" + versions;
        if (!Files.isDirectory(results) || !Files.exists(Path.of(results + ".passed"))) {
            throw new IllegalStateException(results + " is not from a full run that has passed" + remedy);
        }
        ConformanceMatrix matrix = ConformanceMatrix.read(results, repository.resolve("docs/contributors/contract.md"));
        matrix.expectColumnsOf(repository.resolve("scripts/conformance-columns.txt"));
        List<String> faults = matrix.faults();
        if (!faults.isEmpty()) {
            throw new IllegalStateException(results + " has faults, for example " + faults.get(0) + remedy);
        }
        return matrix;
    }

    private String markdown() {
        List<String> lines = new ArrayList<>(List.of(
                "| Contract | Backends | Rules passed | Not promised | Server versions |", "|---|---|--:|---|---|"));
        Map<String, Map<String, List<Cell>>> onOldest = oldest.results();
        newest.results().forEach((group, backends) -> {
            Map<String, List<String>> rows = new LinkedHashMap<>();
            backends.forEach((backend, cells) -> {
                List<Cell> old = onOldest.getOrDefault(group, Map.of()).getOrDefault(backend, List.of());
                String result = both(cells, old, ConformancePage::passed) + " | "
                        + both(cells, old, ConformancePage::notPromised);
                rows.computeIfAbsent(result, key -> new ArrayList<>()).add(backend);
            });
            String title = TITLES.getOrDefault(group.substring(0, group.indexOf("Contract")), group);
            rows.forEach((result, names) -> lines.add("| " + title + " | " + String.join(", ", names) + " | " + result
                    + " | " + versions(server -> names.stream().anyMatch(name -> runsOn(name, server))) + " |"));
        });
        note(lines, "These servers ran in their official images: ", versions(ConformancePage::isOfficial));
        note(
                lines,
                "These servers ran in [stand-in images](../docs/contributors/conformance.md#where-the-servers-come-from),"
                        + " built from packages of Debian and conda-forge, and not in their official images: ",
                versions(ConformancePage::isStandIn));
        note(lines, "These ran outside containers: ", versions(server -> !isOfficial(server) && !isStandIn(server)));
        long late = oldest.count(Conformance.LATE) + newest.count(Conformance.LATE);
        note(lines, "Rules that passed on a retry, after a stall of the machine: ", late == 0 ? "" : "" + late);
        return String.join("\n", lines);
    }

    private static void note(List<String> lines, String introduction, String fact) {
        if (!fact.isEmpty()) {
            lines.addAll(List.of("", introduction + fact + "."));
        }
    }

    private static String both(List<Cell> newest, List<Cell> oldest, Function<List<Cell>, String> text) {
        String onNewest = text.apply(newest);
        String onOldest = text.apply(oldest);
        return onNewest.equals(onOldest) ? onNewest : onNewest + "; oldest servers: " + onOldest;
    }

    private static String passed(List<Cell> cells) {
        return String.valueOf(cells.size() - missingGuarantees(cells).size());
    }

    private static String notPromised(List<Cell> cells) {
        List<String> missing = missingGuarantees(cells);
        return missing.isEmpty()
                ? "0"
                : missing.size() + missing.stream().distinct().sorted().collect(joining("`, `", " (`", "`)"));
    }

    /** The missing guarantee of each rule that is not promised. */
    private static List<String> missingGuarantees(List<Cell> cells) {
        return cells.stream()
                .filter(cell -> cell.result().equals(Conformance.NOT_PROMISED))
                .map(Cell::reason)
                .toList();
    }

    private static boolean runsOn(String backend, Server server) {
        return List.of(backend.replace("Redlock", "Redis").split(" ", -1)).contains(server.product());
    }

    private static boolean isStandIn(Server server) {
        return server.origin().contains("(a stand-in from ");
    }

    private static boolean isOfficial(Server server) {
        return server.origin().startsWith("the image ") && !isStandIn(server);
    }

    /** For example {@code Redis 6.2.6 and 8.8.0, etcd 3.4.23 and 3.5.16}. */
    private String versions(Predicate<Server> chosen) {
        Map<String, List<String>> versions = new LinkedHashMap<>();
        Stream.concat(oldest.servers().stream(), newest.servers().stream())
                .filter(chosen)
                .forEach(server -> versions.computeIfAbsent(server.product(), key -> new ArrayList<>())
                        .add(server.version().replaceFirst("(?<=\\d)[-+ ].*", "")));
        return versions.entrySet().stream()
                .map(product -> product.getKey() + " "
                        + product.getValue().stream().distinct().collect(joining(" and ")))
                .collect(joining(", "));
    }
}
