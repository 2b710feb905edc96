package io.coordkit.txn;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The data that a coordinator passes to a participant with every call about a branch. A branch is one participant's
 * part of a transaction. Payloads with equal bytes are equal. Immutable.
 */
public final class Payload {
    /** The largest payload: 1 MiB. */
    public static final int MAX_BYTES = 1 << 20;

    private final byte[] bytes;

    /** Computed at its first use. Threads that race store the same text. */
    private @Nullable String sha256;

    private Payload(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns a payload with a copy of these bytes.
     *
     * @throws IllegalArgumentException if there are more than {@link #MAX_BYTES}
     */
    public static Payload of(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("payload must be at most " + MAX_BYTES + " bytes, was " + bytes.length);
        }
        return new Payload(bytes.clone());
    }

    /** A copy of the bytes. */
    public byte[] toByteArray() {
        return bytes.clone();
    }

    /** The number of bytes. */
    public int size() {
        return bytes.length;
    }

    /** Returns the SHA-256 hash of the bytes, as 64 lower-case hexadecimal digits. */
    public String sha256() {
        String known = sha256;
        if (known == null) {
            known = HexFormat.of().formatHex(digest());
            sha256 = known;
        }
        return known;
    }

    private byte[] digest() {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload payload && Arrays.equals(bytes, payload.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Payload[" + bytes.length + " bytes]";
    }
}
