package io.coordkit.samples.data;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;

/**
 * A file with a table. FastCSV decodes it, and splits it into cells.
 *
 * @param name the name of the file, for messages
 * @param encoding the encoding of the file, unless it begins with a byte order mark
 */
record CsvFile(String name, Path path, Charset encoding) {
    /** The greatest number of lines in a file. */
    static final int MAX_LINES = 1_000_000;

    /** The greatest number of characters in a row. */
    static final int MAX_ROW = 10_000;

    /** FastCSV puts this character in the place of bytes that are not valid in the encoding. */
    private static final char UNREADABLE = '\uFFFD';

    static CsvReader.CsvReaderBuilder format(char separator) {
        return CsvReader.builder()
                .fieldSeparator(separator)
                .allowUnclosedQuote(false)
                .trimWhitespacesAroundQuotes(true)
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE);
    }

    CsvReader<CsvRecord> open(char separator) throws IOException {
        return format(separator)
                .maxBufferSize(InputFiles.MAX_BYTES + 1) // holds any line, so that check() can name a long one
                .detectBomHeader(true)
                .ofCsvRecord(path, encoding);
    }

    /**
     * Checks the text of a row.
     *
     * @param line the number of its first line
     * @throws StartupException if it has an unreadable character, or exceeds a limit
     */
    void check(int line, String text) {
        if (text.indexOf('\0') >= 0) {
            throw new StartupException(name + " is not a text file in " + encoding
                    + ", but perhaps a spreadsheet workbook. Save it as 'CSV UTF-8'."
                    + " For UTF-16 without a byte order mark, use --encoding=UTF-16LE or UTF-16BE");
        }
        if (text.indexOf(UNREADABLE) >= 0) {
            throw refusal(
                    line,
                    "has a character that is not valid " + encoding + ". Save the file as 'CSV UTF-8', or name its"
                            + " encoding, as in --encoding=windows-1252 or --encoding=MacRoman");
        }
        if (line > MAX_LINES) {
            throw new StartupException(String.format(
                    Locale.ROOT, "%s has more than %,d lines; split it into several files", name, MAX_LINES));
        }
        if (text.length() > MAX_ROW) {
            throw refusal(
                    line,
                    String.format(
                            Locale.ROOT,
                            "has %,d characters, more than %,d; check its quotes, and that the file is a table",
                            text.length(),
                            MAX_ROW));
        }
    }

    StartupException refusal(int line, String why) {
        return new StartupException(name + ", line " + line + ": " + why);
    }

    /** Returns the cells of a row without blanks of any kind at their ends. */
    static List<String> cells(CsvRecord row) {
        return row.getFields().stream().map(CsvFile::clean).toList();
    }

    private static String clean(String cell) {
        int from = 0;
        int to = cell.length();
        while (from < to && isBlank(cell.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(cell.charAt(to - 1))) {
            to--;
        }
        // Systems differ in their line breaks, and some store an accented letter as two characters.
        String text = cell.substring(from, to).replace("\r\n", "\n").replace('\r', '\n');
        return Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT;
    }
}
