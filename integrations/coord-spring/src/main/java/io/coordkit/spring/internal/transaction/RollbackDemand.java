package io.coordkit.spring.internal.transaction;

/**
 * A callback by which Coordkit prevents the commit of a Spring transaction, because a TCC transaction in it has failed.
 */
public interface RollbackDemand {
    /** A sentence without its full stop. */
    String reason();

    /** False if a rollback to a savepoint has met the demand. */
    boolean isPending();
}
