package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.outbox.internal.MessageLimits;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The stored key of a message. A message without a key gets one of its own, so that all messages are handled alike.
 * Keys are stored as bytes, because collations ignore differences between texts, and encodings lack characters.
 * Immutable.
 */
final class MessageKey implements Comparable<MessageKey> {
    /** Sorts before all keys. */
    static final MessageKey FIRST = new MessageKey(new byte[0]);

    /** UTF-8 never contains this byte. */
    private static final byte NONE = (byte) 0xff;

    /** Sorts before the keys of messages that were sent without one, and after all others. */
    static final MessageKey FIRST_KEYLESS = new MessageKey(new byte[] {NONE});

    /** Sorts after all keys. */
    static final MessageKey LAST = new MessageKey(new byte[] {NONE, NONE});

    private final byte[] bytes;

    /** Does not copy the bytes. */
    MessageKey(byte[] bytes) {
        this.bytes = bytes;
    }

    static MessageKey of(String text) {
        return new MessageKey(MessageLimits.key(text));
    }

    /** Returns the key for a message that was sent without one. */
    static MessageKey ofKeyless(String id) {
        return new MessageKey(ByteBuffer.allocate(1 + id.length())
                .put(NONE)
                .put(id.getBytes(US_ASCII))
                .array());
    }

    /** Returns the key that the database sorts first. */
    static MessageKey min(@Nullable MessageKey one, MessageKey other) {
        return one != null && one.compareTo(other) < 0 ? one : other;
    }

    static MessageKey max(MessageKey one, MessageKey other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /** The caller must not change them. */
    byte[] bytes() {
        return bytes;
    }

    boolean isKeyless() {
        return bytes[0] == NONE;
    }

    Optional<String> text() {
        return isKeyless() ? Optional.empty() : Optional.of(new String(bytes, UTF_8));
    }

    /** Returns the smallest key that sorts after this one. */
    MessageKey next() {
        return new MessageKey(Arrays.copyOf(bytes, bytes.length + 1));
    }

    /**
     * Returns the number of the row that writers of this key lock. All versions must compute the same number. If two keys
     * have the same number, their writers only wait for each other.
     */
    long lockNumber(String destination) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            hash.update((destination + " ").getBytes(US_ASCII));
            return ByteBuffer.wrap(hash.digest(bytes)).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }

    /** The order of the database. */
    @Override
    public int compareTo(MessageKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MessageKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
