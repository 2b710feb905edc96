package io.coordkit.txn.internal;

import io.coordkit.txn.TxnException;
import org.jspecify.annotations.Nullable;

/**
 * A participant or destination did not run a call, because its instance is shutting down. A server then tells the
 * caller to reconnect, so that the retry can reach another instance.
 */
public final class ClosingException extends TxnException {
    /** What a server answers. */
    public static final String ANSWER = "This instance is shutting down; retry on a new connection";

    private static final long serialVersionUID = 1L;

    /** @param what the receiver of the call, such as {@code participant} */
    public ClosingException(Object call, String what, @Nullable Throwable cause) {
        super(call + ": the " + what + " is closed", cause);
    }
}
