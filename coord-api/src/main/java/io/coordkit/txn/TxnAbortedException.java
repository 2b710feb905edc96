package io.coordkit.txn;

/** Thrown by {@link Outcome#orElseThrow} if the transaction is aborted. None of its branches takes effect. */
public final class TxnAbortedException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;
    private final String reason;

    TxnAbortedException(String gid, String reason) {
        super(Kind.REFUSED, "Transaction '" + gid + "' is aborted: " + reason, null);
        this.gid = gid;
        this.reason = reason;
    }

    /** The transaction ID. {@link TxnService#abortCause} returns the cause of the abort as a code. */
    public String gid() {
        return gid;
    }

    /** Why the transaction is aborted, as in {@link Outcome.Aborted#reason}. */
    public String reason() {
        return reason;
    }
}
