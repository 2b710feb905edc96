package io.coordkit.ctl;

import io.coordkit.ctl.doctor.Doctor;
import io.coordkit.ctl.doctor.Finding;
import io.coordkit.ctl.doctor.Finding.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the findings of {@link Doctor}. */
@Command(
        name = "doctor",
        description = "Check the settings and all stores for production. Changes nothing.",
        footer = {
            "",
            "Levels: ok, warning, problem, unchecked (the store gave no information).",
            "Exit codes: 0 no problem, 1 a problem, 5 the only problems are stores",
            "that do not answer."
        })
final class DoctorCommand implements Subcommand {
    @Option(names = "--strict", description = "Also exit with 1 for a warning, and for what could not be checked.")
    private boolean strict;

    @Option(names = "--timeout", paramLabel = "D", description = "The timeout for each response. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    @Override
    public int run(CommandContext call) throws InterruptedException {
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("--timeout must be from 1s to 1h, was " + CellText.plain(timeout));
        }
        List<Finding> findings = Doctor.examine(call.application(), timeout);
        try {
            print(call.printer(), findings);
        } catch (Terminal.ClosedPipe e) {
            // The exit code still tells the result.
        }
        call.message(Stream.of(Level.values())
                .map(level -> level + ": "
                        + findings.stream()
                                .filter(each -> each.level() == level)
                                .count())
                .collect(Collectors.joining(", ")));
        List<Finding> failed = findings.stream()
                .filter(each -> each.level() == Level.PROBLEM || (strict && each.level() != Level.OK))
                .toList();
        if (failed.isEmpty()) {
            return ExitCode.DONE;
        }
        return failed.stream().allMatch(Finding::isUnanswered) ? ExitCode.UNREACHABLE : ExitCode.FAILED;
    }

    private static void print(SectionPrinter printer, List<Finding> findings) {
        if (printer.isJson()) {
            printer.table(
                    List.of("level", "store", "parts", "check", "finding", "remedy"),
                    findings.stream().map(DoctorCommand::cells).toList());
            return;
        }
        Map<String, List<Map<String, Object>>> byStore = new LinkedHashMap<>();
        for (Finding each : findings) {
            List<Map<String, Object>> rows = byStore.computeIfAbsent(each.store(), any -> new ArrayList<>());
            rows.add(cells(each));
            if (!each.remedy().isEmpty()) {
                rows.add(Map.of("level", " ", "parts", " ", "check", " ", "finding", "-> " + each.remedy()));
            }
        }
        byStore.forEach((store, rows) -> {
            printer.text("== " + Terminal.escape(store));
            printer.table(List.of("level", "parts", "check", "finding"), rows);
            printer.text("\n");
        });
    }

    private static Map<String, Object> cells(Finding each) {
        return Map.of(
                "level", each.level().toString(),
                "store", each.store(),
                "parts", each.parts(),
                "check", each.check(),
                "finding", each.text(),
                "remedy", each.remedy());
    }
}
