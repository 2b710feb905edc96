package io.coordkit.txn.internal;

import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;

/** A codec that knows its format well enough to find an operator's typing errors; see {@code SettledResults}. */
public interface StrictReader {
    /** Describes the bytes of a value, so that an operator can type them. */
    String format();

    /**
     * Checks that reading the bytes drops nothing, changes nothing, and fills in no default.
     *
     * @throws IOException with a message that says what is wrong, and never quotes the bytes
     */
    void requireStrict(byte[] bytes) throws IOException;

    /** Reads UTF-8 that a person has entered. Rejects a blank text, and a byte order mark. */
    static String text(byte[] bytes) throws IOException {
        String text;
        try {
            text = Codec.text().read(bytes);
        } catch (CharacterCodingException e) {
            throw new IOException("It is not text in UTF-8", e);
        }
        if (text.isBlank()) {
            throw new IOException("It is empty");
        }
        if (text.startsWith("\ufeff")) {
            throw new IOException("It begins with a byte order mark. Save it as UTF-8 without a BOM");
        }
        return text;
    }
}
