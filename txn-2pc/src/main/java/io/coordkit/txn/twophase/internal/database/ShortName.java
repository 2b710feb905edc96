package io.coordkit.txn.twophase.internal.database;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Shortens long names, so that they fit into XA IDs. A short form is a hash of the whole name, followed by the name's
 * last characters. So the same name always has the same short form. By the last characters, people can recognise a
 * Kubernetes pod.
 */
final class ShortName {
    /** The length of the hash. */
    static final int MIN_LENGTH = 6;

    private static final int RADIX = Character.MAX_RADIX;

    private ShortName() {}

    /**
     * Returns the name if it is short enough, else a short form of exactly that length.
     *
     * @param length {@link #MIN_LENGTH} or greater
     */
    static String of(String name, int length) {
        return name.length() <= length ? name : hash(name) + name.substring(name.length() - length + MIN_LENGTH);
    }

    private static String hash(String name) {
        try {
            byte[] all = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.US_ASCII));
            String digits = new BigInteger(1, all).toString(RADIX);
            return digits.substring(digits.length() - MIN_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
