package io.coordkit.txn.internal;

import io.coordkit.txn.TxnException;

/** The cause of an unknown outcome if other work has committed the gid. */
public final class OtherWorkException extends TxnException {
    private static final long serialVersionUID = 1L;

    /** The text {@code how} says what shows that the commit belongs to other work. */
    public OtherWorkException(String gid, String how) {
        super(
                "An earlier run has committed transaction '" + gid + "' " + how + ". Only that run takes effect, and"
                        + " outcome(gid) describes that run. If this run is different work, give it a gid of its own",
                null);
    }
}
