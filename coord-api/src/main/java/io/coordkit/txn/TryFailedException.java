package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * Thrown to end the body of a TCC transaction if {@link TccTransaction#call} got no result. For example, the
 * participant has refused, or has not answered by the deadline. Do not catch the exception: {@code run} catches it, and
 * returns the outcome. This run can no longer commit, even if the body catches the exception.
 */
public final class TryFailedException extends TxnException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception. Its kind is {@link Kind#OUTCOME_UNKNOWN}, because only the log knows whether an earlier
     * run has committed the transaction.
     *
     * @param reason why there is no result, in a sentence
     */
    public TryFailedException(String gid, String reason, @Nullable Throwable cause) {
        super("This run of transaction '" + gid + "' cannot commit: " + reason, cause);
    }
}
