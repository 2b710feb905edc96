package io.coordkit.txn.spi;

import io.coordkit.internal.logging.LogText;

/**
 * The decision to commit or to abort a transaction. Immutable.
 *
 * @param isCommit true to commit, false to abort
 * @param reason why the transaction is aborted, in a sentence; empty for a commit. A longer text than
 *     {@value #MAX_REASON} characters is cut. NUL characters become spaces, because PostgreSQL cannot store them
 */
public record Decision(boolean isCommit, String reason) {
    /** The longest reason that a log must keep, in characters. */
    public static final int MAX_REASON = 500;

    /** The decision to commit, after which every branch is confirmed. */
    public static final Decision COMMIT = new Decision(true, "");

    public Decision {
        if (isCommit && !reason.isEmpty()) {
            throw new IllegalArgumentException(
                    "reason of a commit must be empty, was '" + LogText.excerpt(reason) + "'");
        }
        reason = cut(reason.replace('\0', ' '));
    }

    /** Returns a decision to abort, after which every branch is cancelled. */
    public static Decision abort(String reason) {
        return new Decision(false, reason);
    }

    private static String cut(String text) {
        if (text.length() <= MAX_REASON) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(MAX_REASON - 1)) ? MAX_REASON - 1 : MAX_REASON);
    }

    @Override
    public String toString() {
        return isCommit ? "COMMIT" : "ABORT (" + reason + ")";
    }
}
