package io.coordkit.txn.core.internal;

import io.coordkit.txn.TxnException;

/** The cause of an unknown outcome if other work has committed the gid. */
public final class OtherWork {
    private OtherWork() {}

    /** Returns the cause. The text {@code how} says what shows that the commit belongs to other work. */
    public static TxnException committed(String gid, String how) {
        return new TxnException(
                "An earlier run has committed transaction '" + gid + "' " + how + ". Only that run takes effect, and"
                        + " outcome(gid) describes that run. If this run is different work, give it a gid of its own",
                null);
    }
}
