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
    private static final String LEGEND =
            "Each transfer counts once, by what its customer knows in the end. One in twenty"
                    + " is too large on purpose: TCC aborts it, and the body of a two-phase commit throws an exception.";

    private final Round round;
    private final List<String> lines = new ArrayList<>();

    Report(Round round) {
        this.round = round;
    }

    /** Writes {@code report.md} and {@code commits.svg} into the round's folder. */
    void write() {
        Path folder = round.folder;
        String title =
                round.stack.title.replace("MySQL", round.isOnMariaDb ? "MariaDB" : "MySQL") + ", seed " + round.seed;
        lines.addAll(List.of("### " + title, "", round.servers + missingDump(), ""));
        lines.add("| Stage | Transfers by | Committed | Aborted | Unknown | Only exceptions | Retries |");
        lines.add("|---|---|--:|--:|--:|--:|--:|");
        counts("Without a fence", round.calm);
        counts("With a fence", round.stormy);
        lines.addAll(List.of("", LEGEND));
        lines.addAll(List.of("", "![Commits per second, with the faults marked](commits.svg)", ""));
        faults(round.calm);
        faults(round.stormy);
        findings("Without a fence", round.calm);
        findings("With a fence", round.stormy);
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

    private void counts(String title, Stage stage) {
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
            lines.add("| " + title + " | " + kind.title + " | " + told + retries + " |");
        }
    }

    private void faults(Stage stage) {
        if (stage.incidents().isEmpty()) {
            return;
        }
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
        stage.inOrder(findings).stream()
                .limit(SHOWN_FINDINGS)
                .map(Finding::text)
                .forEach(text::add);
        if (findings.size() > SHOWN_FINDINGS) {
            text.add("and " + (findings.size() - SHOWN_FINDINGS) + " more");
        }
        Stream.concat(stage.inOrder(findings).stream(), stage.inOrder(stage.findings()).stream())
                .filter(finding -> !stage.eventsOf(finding.transfers()).isEmpty())
                .findFirst()
                .ifPresent(first -> text.addAll(story(stage, first)));
        return String.join("\n", text);
    }

    private static List<String> story(Stage stage, Finding wrong) {
        List<String> story = new ArrayList<>(List.of("", "The first wrong transfer: " + wrong.text()));
        List<Event> events = stage.eventsOf(wrong.transfers());
        events.stream()
                .map(Event::transfer)
                .distinct()
                .forEach(transfer -> story.add("%s moves %d cents from account %d to account %d (%s)"
                        .formatted(
                                transfer.gid(),
                                transfer.cents(),
                                transfer.from(),
                                transfer.to(),
                                transfer.kind().title)));
        Map<Instant, String> moments = new TreeMap<>();
        for (Event event : events) {
            String line = String.join(
                    " ", event.process(), event.transfer().gid(), event.action().name(), event.detail());
            moments.merge(event.time(), line.strip(), (one, other) -> one + "; " + other);
        }
        Instant soonAfter = events.get(events.size() - 1).time().plusSeconds(5);
        for (Incident fault : stage.incidents()) {
            if (fault.began().isBefore(soonAfter)
                    && fault.recovered().isAfter(events.get(0).time())) {
                moments.put(fault.began(), "FAULT BEGINS: " + fault.title());
                moments.put(fault.ended(), "FAULT ENDS: " + fault.title());
            }
        }
        moments.forEach((time, what) -> story.add("%10s  %s".formatted(seconds(stage.began(), time, 3), what)));
        stage.books().entries().stream()
                .filter(entry -> wrong.transfers().contains(entry.transfer()))
                .forEach(entry -> story.add("In the books: transfer-%d changed account %d by %d to %d"
                        .formatted(entry.transfer(), entry.account(), entry.cents(), entry.balance())));
        return story;
    }

    private static String seconds(Instant from, Instant to, int decimals) {
        return String.format(
                Locale.ROOT, "%." + decimals + "f s", Duration.between(from, to).toMillis() / 1000.0);
    }
}
