package io.coordkit.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table that shows which contract rules each backend has passed. It is made from the results that {@link Conformance}
 * has written and the rules in the contract document. A rule counts as a fault if it failed or was skipped. A rule of
 * the document also counts as a fault if it has no result. Not thread-safe.
 */
public final class ConformanceMatrix {
    /** The system property with a regular expression for the reasons of skipped rules that are no fault. */
    private static final String MAY_LACK = "coordkit.conformance.may-lack";

    private static final String NOT_RUN = "not run";

    private final ContractDocument contract;
    private final Predicate<String> isExcuse;
    private final Set<Server> servers = new TreeSet<>(Comparator.comparing(Server::row));
    /** Why rules could not run on this machine, by group and backend. */
    private final Map<List<String>, String> excuses = new HashMap<>();

    private final Map<String, Map<String, Cell>> cells = new TreeMap<>();
    private final Map<String, Set<String>> backends = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();

    private ConformanceMatrix(ContractDocument contract, Predicate<String> isExcuse) {
        this.contract = contract;
        this.isExcuse = isExcuse;
    }

    /** A server that the tests have used. The origin is its image or its program. */
    record Server(String product, String version, String origin) {
        private String row() {
            return "| " + product + " | " + version + " | " + origin + " |";
        }
    }

    /**
     * The result of one rule on one backend. If several tests check the rule, the worst of their results counts.
     *
     * @param result one of the result constants in {@link Conformance}, or "not run"
     * @param reason why the test failed or was skipped, or which guarantee is missing
     */
    record Cell(String result, String reason) {
        private static final List<String> WORST_FIRST = List.of(
                Conformance.FAILED,
                Conformance.SKIPPED,
                NOT_RUN,
                Conformance.NOT_PROMISED,
                Conformance.LATE,
                Conformance.PASSED);

        Cell worse(Cell other) {
            return WORST_FIRST.indexOf(result) <= WORST_FIRST.indexOf(other.result) ? this : other;
        }

        boolean isFault() {
            return result.equals(Conformance.FAILED) || result.equals(Conformance.SKIPPED);
        }

        String text() {
            return switch (result) {
                case Conformance.PASSED -> "pass";
                case Conformance.LATE -> "pass, after a stall";
                case Conformance.NOT_PROMISED -> "not promised: `" + reason + "`";
                default -> "**" + result + "**";
            };
        }
    }

    /**
     * Reads the results of all tests, and the rules.
     *
     * @param directory the directory with the files that {@link Conformance} has written
     * @param document the contract document
     */
    public static ConformanceMatrix read(Path directory, Path document) throws IOException {
        return read(directory, document, reason -> false);
    }

    /** @param isExcuse accepts the reasons for which a skipped rule is no fault, and is reported as not run */
    static ConformanceMatrix read(Path directory, Path document, Predicate<String> isExcuse) throws IOException {
        ConformanceMatrix matrix = new ConformanceMatrix(ContractDocument.read(document), isExcuse);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                withStandIns(Files.readAllLines(file)).forEach(line -> matrix.add(line.split("\t", -1)));
            }
        }
        matrix.findFaults();
        return matrix;
    }

    /** A test learns which server stands in only after its first lines. */
    private static List<String> withStandIns(List<String> lines) {
        List<String> results = new ArrayList<>(lines);
        for (String line : lines) {
            String[] parts = line.split("\t", -1);
            if (parts[0].equals(Conformance.STAND_IN)) {
                results.remove(line);
                String column = "^([^\t]+\t" + Pattern.quote(parts[1]) + "\t)" + Pattern.quote(parts[2]) + "(?=\t|$)";
                results.replaceAll(each -> each.startsWith(Conformance.STAND_IN)
                        ? each
                        : each.replaceFirst(column, "$1" + Matcher.quoteReplacement(parts[3])));
            }
        }
        return results;
    }

    private void add(String... parts) {
        switch (parts[0]) {
            case "server" -> servers.add(new Server(parts[1], parts[2], parts[3]));
            case "class" -> backendsOf(contract.group(parts[1])).add(parts[2]);
            case Conformance.SKIPPED -> skipped(contract.group(parts[1]), parts[2], parts[3]);
            case "rule" -> {
                String group = contract.group(parts[1]);
                backendsOf(group).add(parts[2]);
                Cell cell = parts[4].equals(Conformance.SKIPPED)
                        ? skipped(group, parts[2], parts[5])
                        : new Cell(parts[4], parts[5]);
                put(group, parts[3], parts[2], cell);
            }
            default -> throw new IllegalArgumentException("Not a line of Conformance: " + parts[0]);
        }
    }

    private Cell skipped(String group, String backend, String reason) {
        if (!isExcuse.test(reason)) {
            return new Cell(Conformance.SKIPPED, reason);
        }
        backendsOf(group).add(backend);
        excuses.put(List.of(group, backend), reason);
        return new Cell(NOT_RUN, reason);
    }

    private void put(String group, String rule, String backend, Cell cell) {
        cells.computeIfAbsent(group + "\t" + rule, key -> new TreeMap<>()).merge(backend, cell, Cell::worse);
    }

    private Set<String> backendsOf(String group) {
        return backends.computeIfAbsent(group, key -> new TreeSet<>());
    }

    private void findFaults() {
        if (backends.isEmpty() || (!excuses.isEmpty() && count(Conformance.PASSED) == 0)) {
            faults.add("No contract has run");
        }
        for (String group : backends.keySet()) {
            for (String rule : rules(group)) {
                for (String backend : backendsOf(group)) {
                    Cell cell = row(group, rule).get(backend);
                    if (cell == null && contract.rules(group).contains(rule)) {
                        String excuse = excuses.get(List.of(group, backend));
                        if (excuse == null) {
                            faults.add(rule + " on " + backend + ": not run");
                        } else {
                            put(group, rule, backend, new Cell(NOT_RUN, excuse));
                        }
                    } else if (cell != null && cell.isFault()) {
                        faults.add(rule + " on " + backend + ": " + cell.result() + ": " + cell.reason());
                    }
                }
            }
        }
    }

    /**
     * Compares the backends in this table with those in an earlier table, and adds each difference as a fault. This
     * finds tests that do not run any more, and new backends that the earlier document does not show.
     *
     * @param earlier a file with the earlier tables, or with only their headings and first rows
     */
    public void expectColumnsOf(Path earlier) throws IOException {
        Set<String> shown = new HashSet<>();
        String group = "";
        for (String line : Files.readAllLines(earlier)) {
            if (line.startsWith("### ")) {
                group = line.substring("### ".length());
            } else if (line.startsWith("| Rule | ") && line.endsWith(" |")) {
                String columns = line.substring("| Rule | ".length(), line.length() - " |".length());
                for (String backend : columns.split(" [|] ", -1)) {
                    shown.add(group + " on " + backend);
                    if (!backends.getOrDefault(group, Set.of()).contains(backend)) {
                        faults.add(group + " on " + backend + ": not run, but " + earlier + " shows it");
                    }
                }
            }
        }
        backends.forEach((name, columns) -> columns.stream()
                .map(backend -> name + " on " + backend)
                .filter(column -> !shown.contains(column))
                .forEach(column -> faults.add(column + ": has run, but " + earlier + " does not show it")));
    }

    /** The rules of a group of contracts: first those in the document, then all others that have results. */
    private Set<String> rules(String group) {
        Set<String> rules = new LinkedHashSet<>(contract.rules(group));
        cells.keySet().stream()
                .filter(key -> key.startsWith(group + "\t"))
                .forEach(key -> rules.add(key.substring(group.length() + 1)));
        return rules;
    }

    private Map<String, Cell> row(String group, String rule) {
        return cells.getOrDefault(group + "\t" + rule, Map.of());
    }

    /** The faults, one line for each. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    /** The servers that the tests have used. */
    List<Server> servers() {
        return List.copyOf(servers);
    }

    /** The results of each backend, by group. The groups are in the order of the contract document. */
    Map<String, Map<String, List<Cell>>> results() {
        Map<String, Map<String, List<Cell>>> results = new LinkedHashMap<>();
        for (String group : contract.groups()) {
            for (String rule : rules(group)) {
                row(group, rule)
                        .forEach((backend, cell) -> results.computeIfAbsent(group, key -> new TreeMap<>())
                                .computeIfAbsent(backend, key -> new ArrayList<>())
                                .add(cell));
            }
        }
        return results;
    }

    private Stream<Cell> cells(String result) {
        return cells.values().stream()
                .flatMap(row -> row.values().stream())
                .filter(cell -> cell.result().equals(result));
    }

    /** The number of cells with this result. */
    long count(String result) {
        return cells(result).count();
    }

    /** One line for each reason why rules have not run, and one with the totals. */
    List<String> totals() {
        List<String> lines = new ArrayList<>();
        cells(NOT_RUN)
                .collect(Collectors.groupingBy(Cell::reason, TreeMap::new, Collectors.counting()))
                .forEach((reason, count) -> lines.add("NOT RUN: " + count + " of the rules: " + reason));
        lines.add("Rules: " + (count(Conformance.PASSED) + count(Conformance.LATE)) + " passed, "
                + count(Conformance.NOT_PROMISED) + " not promised, " + count(NOT_RUN) + " not run. Failures: "
                + faults.size());
        return lines;
    }

    /** The tested servers and the tables of results, in Markdown. */
    public String markdown() {
        List<String> lines = new ArrayList<>(List.of("| Server | Version | From |", "|---|---|---|"));
        servers.forEach(server -> lines.add(server.row()));
        for (String group : contract.groups()) {
            if (backends.containsKey(group)) {
                lines.addAll(List.of("", "### " + group, ""));
                lines.add("| Rule | " + String.join(" | ", backendsOf(group)) + " |");
                lines.add("|---" + "|---".repeat(backendsOf(group).size()) + "|");
                rules(group).forEach(rule -> lines.add("| " + rule + " | " + line(group, rule) + " |"));
            }
        }
        return String.join("\n", lines) + "\n";
    }

    private String line(String group, String rule) {
        Map<String, Cell> row = row(group, rule);
        return backendsOf(group).stream()
                .map(backend -> text(row.get(backend), contract.rules(group).contains(rule)))
                .collect(Collectors.joining(" | "));
    }

    private static String text(@Nullable Cell cell, boolean owed) {
        return cell != null ? cell.text() : owed ? "**not run**" : "";
    }

    /**
     * Writes the tables to a file and prints them. The exit status is 1 if there are faults. The system property
     * {@code coordkit.conformance.may-lack} can hold a regular expression. A rule that was skipped for a reason that
     * contains a match is no fault, and is reported as not run.
     *
     * @param args the directory with the results, the contract document, and the file to write. After a run of all
     *     tests, there is a fourth argument: the document with the earlier table
     */
    public static void main(String[] args) throws IOException {
        String mayLack = System.getProperty(MAY_LACK, "");
        Predicate<String> isExcuse =
                mayLack.isEmpty() ? reason -> false : Pattern.compile(mayLack).asPredicate();
        ConformanceMatrix matrix = read(Path.of(args[0]), Path.of(args[1]), isExcuse);
        if (args.length > 3) {
            matrix.expectColumnsOf(Path.of(args[3]));
        }
        Files.writeString(Path.of(args[2]), matrix.markdown());
        System.out.println(matrix.markdown());
        matrix.faults().forEach(fault -> System.out.println("NOT CONFORMING: " + fault));
        matrix.totals().forEach(System.out::println);
        System.exit(matrix.faults().isEmpty() ? 0 : 1);
    }
}
