package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.Outcome;

/**
 * A run of a transaction that the coordinator has accepted, with all its branches. It must be decided.
 *
 * @param <T> the type of the value that the transaction's body returned
 */
@FunctionalInterface
public interface BegunRun<T> {
    /**
     * Asks the branches for their votes, decides, and returns the outcome.
     *
     * @throws InterruptedException if the thread is interrupted before the decision; the transaction is then aborted
     */
    Outcome<T> decide(RunValue<T> value) throws InterruptedException;
}
