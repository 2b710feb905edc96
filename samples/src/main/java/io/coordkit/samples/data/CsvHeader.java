package io.coordkit.samples.data;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The header of a table.
 *
 * @param line the number of its line, starting at 1
 * @param separator the character between the cells
 * @param columns the required column names
 * @param places the index of each required column
 * @param width the number of cells in a line
 */
record CsvHeader(int line, char separator, List<String> columns, List<Integer> places, int width) {
    private static final char[] SEPARATORS = {',', ';', '\t', '|'};

    /** The largest number of lines above the header. They may contain a title and notes. */
    private static final int MAX_LINES_ABOVE = 20;

    /**
     * Finds the header.
     *
     * @param wanted the required column names, separated by commas
     * @throws StartupException if there is no header, or it has a column twice
     */
    static CsvHeader find(CsvFile file, String wanted) throws IOException {
        List<String> columns = List.of(wanted.split(","));
        List<String> lines = firstLines(file);
        for (int line = 1; line <= lines.size(); line++) {
            file.check(line, lines.get(line - 1));
            for (char separator : SEPARATORS) {
                Optional<CsvHeader> header = parse(file.name(), columns, line, lines.get(line - 1), separator);
                if (header.isPresent()) {
                    return header.get();
                }
            }
        }
        throw new StartupException(file.name() + " must begin with the line '" + wanted + "', "
                + lines.stream()
                        .filter(line -> !line.isBlank())
                        .findFirst()
                        .map(first -> "but begins with " + Shown.quoted(first))
                        .orElse("but is empty"));
    }

    /** The lines that may be the header. They are not split yet, because a title need not be valid CSV. */
    private static List<String> firstLines(CsvFile file) throws IOException {
        List<String> lines = new ArrayList<>();
        try (CsvReader<CsvRecord> reader = file.open(SEPARATORS[0])) {
            reader.skipLines(line -> lines.add(line) && lines.size() > MAX_LINES_ABOVE, MAX_LINES_ABOVE + 1);
        } catch (CsvParseException e) {
            // The file has fewer lines.
        }
        return lines;
    }

    /** Returns the cells of a single line; none if it is not valid CSV. */
    static List<String> split(String line, char separator) {
        try {
            return CsvFile.cells(CsvFile.format(separator).ofSingleCsvRecord(line));
        } catch (CsvParseException e) {
            return List.of();
        }
    }

    private static Optional<CsvHeader> parse(String name, List<String> columns, int line, String text, char separator) {
        List<String> found =
                split(text, separator).stream().map(CsvHeader::plain).toList();
        List<String> plain = columns.stream().map(CsvHeader::plain).toList();
        if (!found.containsAll(plain)) {
            return Optional.empty();
        }
        for (int column = 0; column < columns.size(); column++) {
            if (Collections.frequency(found, plain.get(column)) > 1) {
                throw new StartupException(
                        name + " has the column '" + columns.get(column) + "' twice; remove or rename one");
            }
        }
        return Optional.of(new CsvHeader(
                line, separator, columns, plain.stream().map(found::indexOf).toList(), used(found)));
    }

    /** Removes differences in spelling: upper case, white space and punctuation. */
    private static String plain(String column) {
        return column.toLowerCase(Locale.ROOT).replaceAll("[\\s_.-]", "");
    }

    /** The number of cells up to the last one that is not empty. */
    private static int used(List<String> cells) {
        int used = cells.size();
        while (used > 0 && cells.get(used - 1).isEmpty()) {
            used--;
        }
        return used;
    }

    /** Whether a line has as many cells as this header. Empty cells at the end do not count. */
    boolean fits(List<String> cells) {
        return cells.size() >= width && used(cells) <= width;
    }

    /** Returns the cells of the required columns, from a line that {@link #fits}. */
    List<String> select(List<String> cells) {
        return places.stream().map(cells::get).toList();
    }
}
