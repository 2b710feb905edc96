package io.coordkit.txn.internal;

import io.coordkit.txn.ReusedGidException;

/** More than the requests differ from the commit of a gid, so even {@code runOnce} and {@code runOrLoad} reject the run. */
public final class OtherWorkException extends ReusedGidException {
    private static final long serialVersionUID = 1L;

    /** The text {@code how} says what shows that the commit belongs to other work. */
    public OtherWorkException(String gid, String how) {
        super(gid, message(gid, how), null);
    }

    /** Returns the message about a reused gid. */
    public static String message(String gid, String how) {
        return "An earlier run has committed transaction '" + gid + "' " + how + ". Only that run takes effect, and"
                + " outcome(gid) describes that run. If this run is different work, give it a gid of its own";
    }
}
