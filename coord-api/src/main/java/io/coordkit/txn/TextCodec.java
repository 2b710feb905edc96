package io.coordkit.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.internal.StrictReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** Strict UTF-8. {@link String} itself replaces what it cannot convert, so two requests could get the same bytes. */
final class TextCodec implements Codec<String>, StrictReader {
    @Override
    public byte[] write(String text) {
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("text must be valid Unicode, but has half of a surrogate pair");
        }
        return text.getBytes(UTF_8);
    }

    @Override
    public String read(byte[] bytes) throws CharacterCodingException {
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }

    @Override
    public String format() {
        return "plain text in UTF-8";
    }

    /** Editors and {@code echo} add characters that nobody sees. With them, an ID would find nothing. */
    @Override
    public void requireStrict(byte[] bytes) throws IOException {
        String text = StrictReader.text(bytes);
        if (text.endsWith("\n") || text.endsWith("\r")) {
            throw new IOException("It ends with a line break. Remove that");
        }
    }
}
