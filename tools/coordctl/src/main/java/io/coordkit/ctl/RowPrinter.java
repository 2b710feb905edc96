package io.coordkit.ctl;

import io.coordkit.ctl.CommonOptions.Format;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Prints rows as they arrive, as a table or as one JSON array with a row on each line. A column becomes wider when a
 * later page needs it. If the rows end with a failure, the array stays open, so no reader takes it for complete.
 */
final class RowPrinter {
    /** The name of the value that says why a row needs an operator. A table shows it after the last column. */
    static final String ATTENTION = "attention";

    private static final int WIDEST = 60;

    /** Chinese, Japanese and Korean characters. A terminal gives each of them two columns. */
    private static final Pattern WIDE =
            Pattern.compile("[\\u2e80-\\ua4cf\\uac00-\\ud7a3\\uf900-\\ufaff\\uff01-\\uff60]");

    private final Terminal terminal;
    private final Format format;
    private final List<String> columns;
    private final int[] widths;
    private long printed;

    RowPrinter(Terminal terminal, Format format, List<String> columns) {
        this.terminal = terminal;
        this.format = format;
        this.columns = columns;
        this.widths = new int[columns.size()];
    }

    /** Returns the values with those of the columns first. */
    static Map<String, Object> ordered(List<String> columns, Map<String, ?> values) {
        Map<String, Object> ordered = new LinkedHashMap<>();
        columns.stream().filter(values::containsKey).forEach(column -> ordered.put(column, values.get(column)));
        values.forEach(ordered::putIfAbsent);
        return ordered;
    }

    void add(List<? extends Map<String, ?>> rows) {
        if (format == Format.JSON) {
            rows.forEach(row -> terminal.line((printed++ == 0 ? "[" : ",") + CellText.json(ordered(columns, row))));
        } else if (!rows.isEmpty()) {
            List<List<String>> lines = new ArrayList<>();
            if (printed == 0) {
                lines.add(columns.stream()
                        .map(column -> column.toUpperCase(Locale.ROOT))
                        .toList());
            }
            rows.forEach(row -> lines.add(cells(row)));
            lines.forEach(this::widen);
            lines.forEach(this::print);
            printed += rows.size();
        }
        terminal.flush();
    }

    long printed() {
        return printed;
    }

    void end() {
        if (format == Format.JSON) {
            terminal.line(printed == 0 ? "[]" : "]");
        }
    }

    private List<String> cells(Map<String, ?> row) {
        List<String> cells = new ArrayList<>();
        columns.forEach(column -> cells.add(Terminal.escape(CellText.plain(row.get(column)))));
        Object attention = row.get(ATTENTION);
        if (attention != null && columns.stream().map(row::get).noneMatch(attention::equals)) {
            cells.add("! " + attention);
        }
        return cells;
    }

    private void widen(List<String> cells) {
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], Math.min(WIDEST, width(cells.get(i))));
        }
    }

    private static int width(String cell) {
        return cell.length() + (int) WIDE.matcher(cell).results().count();
    }

    private void print(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.size() - 1; i++) {
            line.append(cells.get(i)).append(" ".repeat(2 + Math.max(0, widths[i] - width(cells.get(i)))));
        }
        terminal.line(line + cells.get(cells.size() - 1));
    }
}
