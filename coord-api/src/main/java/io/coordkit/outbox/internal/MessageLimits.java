package io.coordkit.outbox.internal;

import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.Message;
import io.coordkit.txn.Codec;
import java.util.Objects;

/** Checks the parts of messages. Outside a limit, each method throws an {@link IllegalArgumentException}. */
public final class MessageLimits {
    private static final int MAX_NAME = 64;
    private static final int MAX_KEY = 255;
    private static final Codec<String> TEXT = Codec.text();
    private static final String NO_CONTENT = "message must not be null. Send an empty one instead. For a tombstone in"
            + " Kafka, give the destination a function that turns it into a record without a value";

    private MessageLimits() {}

    /** Checks and returns the name of a destination or a receiver, or the ID of a message. */
    public static String name(String field, String name) {
        Objects.requireNonNull(name, () -> field + " must not be null");
        if (name.isEmpty() || name.length() > MAX_NAME || !name.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(field + " must be 1 to " + MAX_NAME
                    + " printable ASCII characters without spaces, was '" + LogText.brief(LogText.excerpt(name)) + "'");
        }
        return name;
    }

    /** Checks the key of a message, and returns it in UTF-8. */
    public static byte[] key(String key) {
        return text("key", key);
    }

    /** Checks a key, or an ID of an inbox, and returns it in UTF-8. */
    public static byte[] text(String field, String text) {
        byte[] bytes = text.length() > MAX_KEY ? new byte[0] : TEXT.write(text);
        if (bytes.length == 0 || bytes.length > MAX_KEY) {
            throw new IllegalArgumentException(
                    field + " must be 1 to " + MAX_KEY + " bytes in UTF-8, had " + text.length() + " characters");
        }
        return bytes;
    }

    /** Checks and returns the content of a message. */
    public static byte[] content(byte[] message) {
        return bytes("message", Objects.requireNonNull(message, NO_CONTENT));
    }

    /** Returns the bytes of a message. Only the codec knows whether it can write null. */
    public static <T> byte[] content(Codec<T> codec, T message) {
        try {
            return codec.write(message);
        } catch (NullPointerException e) {
            Objects.requireNonNull(message, NO_CONTENT);
            throw e;
        }
    }

    /** Checks and returns the content of a message, or a stored result. */
    public static byte[] bytes(String field, byte[] bytes) {
        if (bytes.length > Message.MAX_BYTES) {
            throw new IllegalArgumentException(
                    field + " must be at most " + Message.MAX_BYTES + " bytes, was " + bytes.length);
        }
        return bytes;
    }
}
