package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if an earlier run has committed the transaction ID ({@code gid}) with other requests or participants. This run
 * has no effect, and {@link TxnService#outcome} describes the earlier one.
 */
public class ReusedGidException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;

    /**
     * Creates the exception for the transaction with that ID.
     *
     * @param cause the failure of this run's body, if it has failed
     */
    public ReusedGidException(String gid, String message, @Nullable Throwable cause) {
        super(Kind.REFUSED, message, cause);
        this.gid = gid;
    }

    /** The transaction ID. */
    public final String gid() {
        return gid;
    }
}
