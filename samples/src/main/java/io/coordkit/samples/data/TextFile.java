package io.coordkit.samples.data;

import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads a text file as editors and spreadsheets save it: in UTF-8 or UTF-16, with or without a byte-order mark. A file
 * in a code page is read if the user names it, or if {@link CodePages} is certain of the text.
 */
public final class TextFile {
    /** The largest file, in bytes. */
    static final int MAX_BYTES = 32 * 1024 * 1024;

    /** Stands for a byte that is not valid UTF-8, if the code page of the file is uncertain. */
    public static final char UNREADABLE = '\uFFFD';

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final int SAMPLE = 400;

    private TextFile() {}

    /**
     * Returns the text. If the file is neither UTF-16 nor valid UTF-8 and its code page is uncertain, each unreadable
     * byte becomes {@link #UNREADABLE}.
     *
     * @param what the kind of file, for messages
     * @param form the form in which the user should save the file if it is not a text file, for messages
     * @param encoding the code page, if the user has named one. A file in UTF-8 or UTF-16 does not use it
     * @throws StartupException if the file cannot be read, is too large, or is not a text file
     */
    public static String read(Path file, String what, String form, Optional<Charset> encoding) {
        String name = what + " file " + file;
        if (!Files.isRegularFile(file)) {
            throw new StartupException(name + (Files.exists(file) ? " is not a file" : " does not exist"));
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            requireSize(name, Files.size(file));
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new StartupException(name + " cannot be read: " + e, e);
        }
        requireSize(name, bytes.length); // the file may have grown
        if (startsWith(bytes, 'P', 'K', 3, 4) || startsWith(bytes, 0xD0, 0xCF, 0x11, 0xE0)) {
            throw new StartupException(name + " is a spreadsheet workbook; save it as '" + form + "' instead");
        }
        String text = decode(bytes, encoding);
        if (text.indexOf('\0') >= 0) {
            throw new StartupException(name + " is not a text file; save it as '" + form + "'");
        }
        // Some systems store an accented letter as two characters. They are joined here.
        String composed = Normalizer.normalize(text, Normalizer.Form.NFC);
        return composed.indexOf(BYTE_ORDER_MARK) == 0 ? composed.substring(1) : composed;
    }

    private static void requireSize(String name, long bytes) {
        if (bytes > MAX_BYTES) {
            throw new StartupException(String.format(
                    Locale.ROOT, "%s is larger than %,d bytes; split it into several files", name, MAX_BYTES));
        }
    }

    private static String decode(byte[] bytes, Optional<Charset> encoding) {
        if (startsWith(bytes, 0xFF, 0xFE) || areZeros(bytes, 1)) {
            return new String(bytes, StandardCharsets.UTF_16LE);
        }
        if (startsWith(bytes, 0xFE, 0xFF) || areZeros(bytes, 0)) {
            return new String(bytes, StandardCharsets.UTF_16BE);
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            Charset charset = encoding.or(() -> CodePages.certain(bytes)).orElse(StandardCharsets.UTF_8);
            return new String(bytes, charset);
        }
    }

    /**
     * Whether most bytes at every second position, starting with {@code first}, are 0. Only the beginning of the file
     * is checked. Latin text in UTF-16 has such zeros.
     */
    private static boolean areZeros(byte[] bytes, int first) {
        int zeros = 0;
        int all = 0;
        for (int i = first; i < Math.min(SAMPLE, bytes.length); i += 2) {
            all++;
            zeros += bytes[i] == 0 ? 1 : 0;
        }
        return zeros * 2 > all;
    }

    private static boolean startsWith(byte[] bytes, int... first) {
        for (int i = 0; i < first.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xFF) != first[i]) {
                return false;
            }
        }
        return true;
    }
}
