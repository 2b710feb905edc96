package io.coordkit.internal.framework;

/** A connection that has joined a transaction. It only simulates auto-commit. */
public interface JoinedHandle {
    /** Prevents the commit of that transaction. */
    void abort(Throwable cause);
}
