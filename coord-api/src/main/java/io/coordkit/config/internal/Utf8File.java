package io.coordkit.config.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file with settings. Messages never quote a line, which may have a password. */
public final class Utf8File {
    private static final int MAX_BYTES = 1024 * 1024;

    private Utf8File() {}

    /**
     * Returns the content without a byte order mark, or throws a {@link ConfigurationException}. Invalid bytes do no harm
     * in a comment or in another program's setting, so pass each value that you use to {@link #requireDecoded}.
     */
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new ConfigurationException(file + " has more than 1 MB. Name a file with settings");
            }
            String text = new String(bytes, UTF_8);
            if (text.indexOf('\0') >= 0) { // as in UTF-16
                throw new ConfigurationException(file + " is not UTF-8 text. Save it as UTF-8");
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (NoSuchFileException e) {
            throw new ConfigurationException("The file " + file + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigurationException("The file " + file + " cannot be read: " + e, e);
        }
    }

    /** Returns the value of a key, unless a part of it was not valid UTF-8. */
    public static String requireDecoded(String key, String value, String origin) {
        if (value.indexOf('\uFFFD') >= 0) {
            throw new ConfigurationException("The value of " + key + " in " + origin + " is not UTF-8 text. In a"
                    + " properties file, write characters outside ASCII as escapes such as \\u00fc, which all programs"
                    + " read alike. Save any other file as UTF-8");
        }
        return value;
    }
}
