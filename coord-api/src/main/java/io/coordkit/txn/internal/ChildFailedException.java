package io.coordkit.txn.internal;

import io.coordkit.txn.TxnException;

/**
 * A child in a call chain has not answered its parent. The parent's caller retries, and learns the child's name. There
 * is no cause, because a child's deadlock or overload must not look like the parent's own.
 */
public final class ChildFailedException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String child;

    public ChildFailedException(String child, String message) {
        super(message, null);
        this.child = child;
    }

    String child() {
        return child;
    }
}
