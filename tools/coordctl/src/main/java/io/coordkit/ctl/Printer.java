package io.coordkit.ctl;

import io.coordkit.console.internal.Detail;
import io.coordkit.console.internal.Order;
import io.coordkit.console.internal.Page;
import io.coordkit.console.internal.Query;
import io.coordkit.console.internal.Result;
import io.coordkit.console.internal.Row;
import io.coordkit.console.internal.Section;
import io.coordkit.ctl.CommonOptions.Format;
import io.coordkit.internal.Secrets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Prints any {@link Section} and other data in the chosen format. Methods that return a number return an exit code. */
final class Printer {
    private static final int PAGE = 500;

    /** Fills a screen. Some stores need calls for each row, so a short page comes much sooner. */
    private static final int FIRST_PAGE = 50;

    private final Terminal terminal;
    private final Format format;

    Printer(Terminal terminal, Format format) {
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
        Listing listing = new Listing(terminal, format, section.columns());
        String after = "";
        boolean isCut;
        do {
            long left = limit.rows - listing.printed();
            Page page =
                    section.list(new Query(filters, after, (int) Math.min(after.isEmpty() ? FIRST_PAGE : PAGE, left)));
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
        return Exit.DONE;
    }

    /** Prints everything about one row. */
    int show(Section section, String key) throws InterruptedException {
        return show(section, key, section.title() + ": '" + Secrets.hide(key) + "' was not found");
    }

    /** As {@link #show(Section, String)}, with the message for a row that does not exist. */
    int show(Section section, String key, String ifMissing) throws InterruptedException {
        Optional<Detail> found = section.show(key);
        if (found.isEmpty()) {
            terminal.message(ifMissing);
            return Exit.NOT_FOUND;
        }
        Detail detail = found.get();
        Map<String, Object> all = values(section, detail.row());
        all.putAll(isJson() ? detail.facts() : detail.factsWithRunbook());
        if (isJson()) {
            detail.parts()
                    .forEach(part -> all.put(
                            part.name(),
                            part.rows().stream()
                                    .map(row -> Listing.ordered(part.columns(), row))
                                    .toList()));
        }
        facts(all);
        for (Detail.Part part : detail.parts()) {
            if (!isJson() && !part.rows().isEmpty()) {
                terminal.line("");
                terminal.line(part.name() + ":");
                table(part.columns(), part.rows());
            }
        }
        return Exit.DONE;
    }

    /** Carries out an order, and prints the result. In JSON, each result is one object on a line of its own. */
    int act(Section section, Order order) throws InterruptedException {
        return result(order.key(), section.act(order));
    }

    /** Prints the result of an action. A closed pipe does not end the command, because more actions may follow. */
    int result(String key, Result result) {
        String message = Secrets.hide(result.message());
        try {
            if (isJson()) {
                String kind = result.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
                facts(Listing.ordered(
                        List.of("key", "result", "message"), Map.of("key", key, "result", kind, "message", message)));
            } else if (result.kind() == Result.Kind.DONE) {
                terminal.line(message);
            }
            terminal.flush();
        } catch (Terminal.ClosedPipe e) {
            // The exit code still tells the result.
        }
        if (result.kind() != Result.Kind.DONE) {
            terminal.message(result.message());
        }
        return Exit.of(result);
    }

    /** Prints rows that belong to no section. */
    void table(List<String> columns, List<? extends Map<String, ?>> rows) {
        Listing listing = new Listing(terminal, format, columns);
        listing.add(rows);
        listing.end();
    }

    /** Prints one item, with a line for each value. In JSON, values may also be maps and lists. */
    void facts(Map<String, ?> values) {
        if (isJson()) {
            terminal.line(Values.json(values));
            return;
        }
        int width = values.keySet().stream().mapToInt(String::length).max().orElse(0);
        values.forEach((name, value) ->
                terminal.line(name + ":" + " ".repeat(2 + width - name.length()) + Values.plain(value)));
    }

    /** Prints lines such as a script, in either format. Escape values from a store first, because line ends stay. */
    void text(String lines) {
        lines.lines().forEach(line -> terminal.line(line.replace("\t", "    ")));
        terminal.flush();
    }

    private static Map<String, Object> values(Section section, Row row) {
        Map<String, Object> values = new LinkedHashMap<>(Listing.ordered(section.columns(), row.cells()));
        if (!row.trouble().isEmpty()) {
            values.putIfAbsent(Listing.ATTENTION, Secrets.hide(row.trouble()));
        }
        return values;
    }
}
