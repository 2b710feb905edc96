package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a coordinator rejects a new transaction because the transaction log is unavailable. The log has then not
 * answered for the length of the coordinator's lease, or has only just begun to answer again. No participant was called
 * and nothing was written. When the log answers again, the transaction can be retried with the same transaction ID
 * ({@code gid}).
 */
public final class LogUnavailableException extends TxnException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception for a rejected transaction.
     *
     * @param message names the coordinator
     * @param cause the log's last failure; null if there was none
     */
    public LogUnavailableException(String message, @Nullable Throwable cause) {
        super(Kind.UNREACHABLE, message, cause);
    }
}
