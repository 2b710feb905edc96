package io.coordkit.config.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Reads files with settings, in the encodings that editors use. Messages never quote a line, which may have a password. */
public final class ConfigText {
    private static final int MAX_BYTES = 1024 * 1024;

    private ConfigText() {}

    /** Returns the content without a byte order mark, or throws a {@link ConfigurationException}. */
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new ConfigurationException(file + " has more than 1 MB. Name a file with settings");
            }
            String text = decode(bytes);
            if (text.indexOf('\0') >= 0) {
                throw new ConfigurationException(file + " is no text. Name a file with settings in UTF-8");
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (NoSuchFileException e) {
            throw new ConfigurationException("The file " + file + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigurationException("The file " + file + " cannot be read: " + e, e);
        }
    }

    /** UTF-16 begins with its mark, or with an ASCII character, which has a zero byte. */
    private static String decode(byte[] bytes) {
        int start = bytes.length < 2 ? 0x2020 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        if (start == 0xfeff || start < 0x100) {
            return new String(bytes, UTF_16BE);
        }
        if (start == 0xfffe || (start & 0xff) == 0) {
            return new String(bytes, UTF_16LE);
        }
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return new String(bytes, ISO_8859_1);
        }
    }

    /** Parses text from that file as Java properties. */
    public static Map<String, String> properties(Path file, String document) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(document));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigurationException(
                    file + " has a malformed Unicode escape. Write each backslash in a value twice", e);
        }
        Map<String, String> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return values;
    }
}
