package io.coordkit.ctl;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.ctl.CommonOptions.Format;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.internal.StoredValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Prints any {@link Section} and other data in the chosen format. Methods that return a number return an exit code. */
final class SectionPrinter {
    private static final int PAGE = 500;

    /** Fills a screen. Some stores need calls for each row, so a short page comes much sooner. */
    private static final int FIRST_PAGE = 50;

    private final Terminal terminal;
    private final Format format;

    SectionPrinter(Terminal terminal, Format format) {
        this.terminal = terminal;
        this.format = format;
    }

    boolean isJson() {
        return format == Format.JSON;
    }

    /** Prints the rows page by page, and keeps only one page in memory. */
    int list(Section section, Map<String, String> filters, RowLimit limit) throws InterruptedException {
        if (limit.rows < 1) {
            throw new IllegalArgumentException("--limit must be 1 or greater, was " + limit.rows);
        }
        RowPrinter listing = new RowPrinter(terminal, format, section.columns());
        String after = "";
        boolean isCut;
        do {
            long left = limit.rows - listing.printed();
            SectionPage page = section.list(
                    new SectionQuery(filters, after, (int) Math.min(after.isEmpty() ? FIRST_PAGE : PAGE, left)));
            listing.add(page.rows().stream()
                    .limit(left)
                    .map(row -> values(section, row))
                    .toList());
            after = page.next();
            isCut = page.rows().size() > left || !after.isEmpty();
        } while (!after.isEmpty() && listing.printed() < limit.rows);
        listing.end();
        if (isCut) {
            terminal.message("Stopped at --limit " + limit.rows + ". There may be more");
        } else if (listing.printed() == 0 && !isJson()) {
            terminal.message(section.title() + ": none found");
        }
        return ExitCode.DONE;
    }

    /** Prints everything about one row, and its data if the options ask for it. */
    <S extends Section & StoredValues> int show(S section, String key, DataOptions options)
            throws InterruptedException {
        return show(
                section,
                key,
                section.title() + ": '" + SecretMasking.hide(key) + "' was not found. " + section.whyMissing(key),
                () -> options.read(section, key));
    }

    /** Prints everything about one row that has no data, or the message if that row does not exist. */
    int show(Section section, String key, String ifMissing) throws InterruptedException {
        return show(section, key, ifMissing, Optional::empty);
    }

    private int show(Section section, String key, String ifMissing, Supplier<Optional<ItemData>> reader)
            throws InterruptedException {
        Optional<ItemDetail> found = section.show(key);
        if (found.isEmpty()) {
            terminal.message(ifMissing);
            return ExitCode.NOT_FOUND;
        }
        ItemDetail detail = found.get();
        Optional<ItemData> data = reader.get();
        Map<String, Object> all = values(section, detail);
        if (isJson()) {
            data.ifPresent(read -> all.put("data", read.json()));
        } else if (section instanceof StoredValues && data.isEmpty()) {
            all.put("data", "Hidden, because it may be personal. To see it, add --data");
        }
        if (isJson()) {
            detail.parts()
                    .forEach(part -> all.put(
                            part.name(),
                            part.rows().stream()
                                    .map(row -> RowPrinter.ordered(part.columns(), row))
                                    .toList()));
        }
        facts(all);
        for (ItemDetail.Part part : detail.parts()) {
            if (!isJson() && !part.rows().isEmpty()) {
                terminal.line("");
                terminal.line(part.name() + ":");
                table(part.columns(), part.rows());
            }
        }
        data.filter(any -> !isJson()).ifPresent(read -> read.lines().forEach(terminal::line));
        return ExitCode.DONE;
    }

    /** People read the cause first, and the entry of the runbook last. */
    private Map<String, Object> values(Section section, ItemDetail detail) {
        Map<String, Object> all = new LinkedHashMap<>();
        Optional<Guide> guide = Optional.ofNullable(detail.guide());
        guide.ifPresent(known -> all.put("cause", SecretMasking.hide(known.cause())));
        all.putAll(values(section, detail.row()));
        all.putAll(isJson() ? detail.facts() : detail.factsInWords());
        guide.stream()
                .flatMap(known -> known.advice().stream())
                .filter(advice -> !advice.heading().isEmpty())
                .forEach(advice -> {
                    if (isJson() || advice.label().isEmpty()) {
                        all.put(advice.heading(), advice.labelledLine());
                    } else {
                        all.put(advice.label(), advice.line());
                    }
                });
        Optional.ofNullable(detail.runbook())
                .filter(any -> !isJson())
                .ifPresent(entry -> all.put("runbook", entry.see()));
        return all;
    }

    /** Carries out an order, and prints the result. In JSON, each result is one object on a line of its own. */
    int act(Section section, ActionRequest order) throws InterruptedException {
        return result(order.key(), section.act(order));
    }

    /** Prints the result of an action. A closed pipe does not end the command, because more actions may follow. */
    int result(String key, ActionResult result) {
        String message = SecretMasking.hide(result.message());
        try {
            if (isJson()) {
                String kind = result.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
                facts(RowPrinter.ordered(
                        List.of("key", "result", "message"), Map.of("key", key, "result", kind, "message", message)));
            } else if (result.kind() == ActionResult.Kind.DONE) {
                terminal.line(message);
            }
            terminal.flush();
        } catch (Terminal.ClosedPipe e) {
            // The exit code still tells the result.
        }
        if (result.kind() != ActionResult.Kind.DONE) {
            terminal.message(result.message());
        }
        return ExitCode.of(result);
    }

    /** Prints rows that belong to no section. */
    void table(List<String> columns, List<? extends Map<String, ?>> rows) {
        RowPrinter listing = new RowPrinter(terminal, format, columns);
        listing.add(rows);
        listing.end();
    }

    /** Prints one item, with a line for each value. In JSON, values may also be maps and lists. */
    void facts(Map<String, ?> values) {
        if (isJson()) {
            terminal.line(CellText.json(values));
            return;
        }
        int width = values.keySet().stream().mapToInt(String::length).max().orElse(0);
        values.forEach((name, value) ->
                terminal.line(name + ":" + " ".repeat(2 + width - name.length()) + CellText.plain(value)));
    }

    /** Prints lines such as a script, in either format. Escape values from a store first, because line ends stay. */
    void text(String lines) {
        lines.lines().forEach(line -> terminal.line(line.replace("\t", "    ")));
        terminal.flush();
    }

    private static Map<String, Object> values(Section section, SectionRow row) {
        Map<String, Object> values = new LinkedHashMap<>(RowPrinter.ordered(section.columns(), row.cells()));
        if (!row.attention().isEmpty()) {
            values.putIfAbsent(RowPrinter.ATTENTION, SecretMasking.hide(row.attention()));
        }
        return values;
    }
}
