package io.coordkit.samples.data;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a table as people and spreadsheets save it. Columns are found by their names, in any order and in upper or
 * lower case. The header determines the separator. Lines above the header, blank lines, other columns and a row of
 * totals at the end are ignored. A stray quote rejects the whole file, because it hides where the rows end.
 */
final class CsvLines {
    private final CsvFile file;
    private final CsvHeader header;
    private final Iterator<CsvRecord> rows;
    private final Sink sink;
    private int nextLine;

    private CsvLines(CsvFile file, CsvHeader header, Iterator<CsvRecord> rows, Sink sink) {
        this.file = file;
        this.header = header;
        this.rows = rows;
        this.sink = sink;
        this.nextLine = header.line() + 1;
    }

    /** Receives the lines of a table. */
    interface Sink {
        /** Receives a line, with the cells of the required columns in their order. */
        void accept(int lineNumber, List<String> cells);

        /**
         * Receives a line whose cells cannot be assigned to the columns with certainty.
         *
         * @param first a guess at the cell of the first required column; may be empty
         * @param parts all cells of the line
         */
        void malformed(int lineNumber, String first, List<String> parts, String why);
    }

    /** A line cannot be used. */
    static final class MalformedLine extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedLine(String why) {
            super(why);
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * Reads a file.
     *
     * @param encoding the encoding of a file without a byte order mark
     * @param what the kind of file, for messages
     * @param columns the required column names, separated by commas
     * @param numbers the columns that contain numbers
     * @throws StartupException if the file cannot be read, exceeds a limit, has a stray quote, or has no such header
     */
    static void read(Path path, Charset encoding, String what, String columns, List<String> numbers, Sink sink) {
        CsvFile file = new CsvFile(what + " file " + path, path, encoding);
        try {
            InputFiles.check(file.name(), path);
            CsvHeader header = CsvHeader.find(file, columns);
            try (CsvReader<CsvRecord> reader = file.open(header.separator())) {
                reader.skipLines(header.line());
                new CsvLines(file, header, reader.iterator(), sink).read(new Totals(header.columns(), numbers));
            }
        } catch (IOException | UncheckedIOException e) {
            throw new StartupException(file.name() + " cannot be read: " + e, e);
        }
    }

    private void read(Totals totals) {
        // Each row waits for the next one, because only the last row can contain totals.
        Optional<Row> last = Optional.empty();
        for (Optional<Row> row = next(); row.isPresent(); row = next()) {
            if (last.isPresent()) {
                totals.add(last.get().cells());
                sink.accept(last.get().number(), last.get().cells());
            }
            last = row;
        }
        last.ifPresent(row -> {
            switch (totals.judge(row.cells())) {
                case NO_TOTAL -> sink.accept(row.number(), row.cells());
                case TOTAL -> {}
                case WRONG_TOTAL ->
                    sink.malformed(
                            row.number(),
                            row.cells().get(0),
                            row.cells(),
                            "looks like a row of totals, but differs from the sums of the lines above; remove it");
            }
        });
    }

    private record Row(int number, List<String> cells) {}

    /** Returns the next row that is well-formed and not blank. */
    private Optional<Row> next() {
        while (hasNext()) {
            CsvRecord row = rows.next();
            int number = nextLine;
            String text = String.join(String.valueOf(header.separator()), row.getFields());
            file.check(number, text);
            List<String> lines = (text + " ").lines().toList(); // the space keeps an empty last line
            nextLine += lines.size();
            List<String> cells = CsvFile.cells(row);
            if (lines.size() > 1 && (!header.fits(cells) || hidesRow(lines))) {
                throw file.refusal(
                        number,
                        "has a quote that is closed only in line " + (nextLine - 1)
                                + "; check the quotes of both lines");
            }
            if (cells.stream().allMatch(String::isEmpty)) {
                continue;
            }
            if (header.fits(cells)) {
                return Optional.of(new Row(number, header.select(cells)));
            }
            int first = header.places().get(0);
            sink.malformed(
                    number,
                    first < cells.size() ? cells.get(first) : "",
                    cells,
                    "has " + cells.size() + " fields instead of " + header.width());
        }
        return Optional.empty();
    }

    private boolean hasNext() {
        try {
            return rows.hasNext();
        } catch (CsvParseException e) {
            throw file.refusal(nextLine, "is not valid CSV, or is far too long; check its quotes");
        }
    }

    /** Two stray quotes are valid CSV: they turn the rows between them into one cell with line breaks. */
    private boolean hidesRow(List<String> lines) {
        return lines.subList(1, lines.size() - 1).stream().anyMatch(this::isRow)
                || Stream.of(lines.get(0), lines.get(lines.size() - 1)).allMatch(line -> isRow(line.replace("\"", "")));
    }

    private boolean isRow(String line) {
        return header.fits(CsvHeader.split(line, header.separator()));
    }

    /**
     * Checks a key, such as an order number. It must have 1 to {@code max} printable ASCII characters and no spaces.
     */
    static String key(String field, String value, int max) throws MalformedLine {
        if (!Keys.isKey(value, max)) {
            throw new MalformedLine(field + " must be 1 to " + max + " printable ASCII characters without spaces, was "
                    + Shown.quoted(value));
        }
        return value;
    }
}
