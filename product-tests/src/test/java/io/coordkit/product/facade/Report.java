package io.coordkit.product.facade;

import io.coordkit.product.facade.Event.Action;
import io.coordkit.product.facade.History.Told;
import io.coordkit.product.facade.Stage.Incident;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report of a {@link Round} in Markdown, and its picture. */
final class Report {
    private static final int SHOWN_FINDINGS = 5;

    private final Round round;
    private final List<String> lines = new ArrayList<>();

    Report(Round round) {
        this.round = round;
    }

    /** Writes {@code report.md} and {@code commits.svg} into the round's folder. */
    void write() {
        Path folder = round.setup.folder();
        String title = round.stack.title + ", seed " + round.seed;
        lines.addAll(List.of("### " + title, "", round.servers + missingDump(), ""));
        lines.add("| Faults | Transfers by | Committed | Aborted | Unknown | Only exceptions | Retries |");
        lines.add("|---|---|--:|--:|--:|--:|--:|");
        counts(round.calm);
        counts(round.stormy);
        lines.addAll(List.of("", "![Commits per second, with the faults marked](commits.svg)", ""));
        faults(round.stormy);
        findings("Without faults", round.calm);
        findings("Under faults", round.stormy);
        try {
            Files.write(folder.resolve("report.md"), lines);
            Files.writeString(folder.resolve("commits.svg"), new CommitChart(round.stormy).svg(title));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String missingDump() {
        return round.stack.isMySql() && !PlainDump.isInstalled() ? " **No dump was taken:** mysqldump is missing." : "";
    }

    private void counts(Stage stage) {
        for (Transfer.Kind kind : Transfer.Kind.values()) {
            List<History> all = stage.histories().stream()
                    .filter(history -> history.transfer().kind() == kind)
                    .toList();
            String told = Stream.of(Told.values())
                    .map(each -> all.stream()
                                    .filter(history -> history.told() == each)
                                    .count() + " | ")
                    .collect(Collectors.joining());
            long retries = all.stream()
                    .mapToLong(history -> Math.max(0, history.count(Action.CALLED) - 1))
                    .sum();
            lines.add("| " + stage.incidents().size() + " | " + kind.title + " | " + told + retries + " |");
        }
    }

    private void faults(Stage stage) {
        lines.addAll(List.of("| Fault | Began at | Lasted | Wait until all processes worked |", "|---|--:|--:|--:|"));
        for (Incident fault : stage.incidents()) {
            lines.add("| %s | %s | %s | %s |"
                    .formatted(
                            fault.title(),
                            seconds(stage.began(), fault.began(), 0),
                            seconds(fault.began(), fault.ended(), 1),
                            seconds(fault.ended(), fault.recovered(), 1)));
        }
        lines.add("");
    }

    private void findings(String when, Stage stage) {
        lines.addAll(List.of(when + ", the audit has " + stage.findings().size() + " findings.", ""));
        if (!stage.findings().isEmpty()) {
            lines.addAll(List.of("```text", explain(stage, stage.findings()), "```", ""));
        }
    }

    /** Some of these findings, and the history of the first wrong transfer. */
    static String explain(Stage stage, List<Finding> findings) {
        List<String> text = new ArrayList<>();
        findings.stream().limit(SHOWN_FINDINGS).map(Finding::text).forEach(text::add);
        if (findings.size() > SHOWN_FINDINGS) {
            text.add("and " + (findings.size() - SHOWN_FINDINGS) + " more");
        }
        stage.firstWrong(findings)
                .or(() -> stage.firstWrong(stage.findings()))
                .ifPresent(history -> text.addAll(story(stage, history)));
        return String.join("\n", text);
    }

    private static List<String> story(Stage stage, History history) {
        Transfer transfer = history.transfer();
        List<String> story = new ArrayList<>(List.of(
                "",
                "The first wrong transfer is %s: %s of %d cents from account %d to account %d"
                        .formatted(
                                transfer.gid(),
                                transfer.kind().title,
                                transfer.cents(),
                                transfer.from(),
                                transfer.to())));
        Map<Instant, String> moments = new TreeMap<>();
        for (Event event : history.events()) {
            String line = (event.process() + " " + event.action() + " " + event.detail()).strip();
            moments.merge(event.time(), line, (one, other) -> one + "; " + other);
        }
        Instant first = history.events().get(0).time();
        Instant last = history.events().get(history.events().size() - 1).time();
        for (Incident fault : stage.incidents()) {
            if (fault.began().isBefore(last.plusSeconds(5)) && fault.recovered().isAfter(first)) {
                moments.put(fault.began(), "FAULT BEGINS: " + fault.title());
                moments.put(fault.ended(), "FAULT ENDS: " + fault.title());
            }
        }
        moments.forEach((time, what) -> story.add("%10s  %s".formatted(seconds(stage.began(), time, 3), what)));
        stage.books().entries().stream()
                .filter(entry -> entry.transfer() == transfer.number())
                .forEach(entry -> story.add("In the books: %d cents for account %d, whose balance became %d"
                        .formatted(entry.cents(), entry.account(), entry.balance())));
        stage.findings().stream()
                .filter(finding -> finding.transfer().stream().anyMatch(number -> number == transfer.number()))
                .forEach(finding -> story.add("Wrong: " + finding.text()));
        return story;
    }

    private static String seconds(Instant from, Instant to, int decimals) {
        return String.format(
                Locale.ROOT, "%." + decimals + "f s", Duration.between(from, to).toMillis() / 1000.0);
    }
}
