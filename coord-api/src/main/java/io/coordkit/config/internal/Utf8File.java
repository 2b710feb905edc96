package io.coordkit.config.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file with settings. Messages never quote a line, which may have a password. */
public final class Utf8File {
    private static final int MAX_BYTES = 1024 * 1024;

    private Utf8File() {}

    /** Returns the content without a byte order mark, or throws a {@link ConfigurationException}. */
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new ConfigurationException(file + " has more than 1 MB. Name a file with settings");
            }
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf('\0') >= 0) { // UTF-16 without a byte order mark can be valid UTF-8
                throw notUtf8(file);
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw notUtf8(file);
        } catch (NoSuchFileException e) {
            throw new ConfigurationException("The file " + file + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigurationException("The file " + file + " cannot be read: " + e, e);
        }
    }

    private static ConfigurationException notUtf8(Path file) {
        return new ConfigurationException(file + " is not UTF-8 text. Save it as UTF-8. In a properties file, write"
                + " characters outside ASCII as escapes such as \\u00fc, which all programs read alike");
    }
}
