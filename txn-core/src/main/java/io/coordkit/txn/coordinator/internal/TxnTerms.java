package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The caller's options for one transaction. Immutable.
 *
 * @param timeout how long the transaction may stay undecided
 * @param phase2Timeout the maximum wait, after the decision, until every branch has acknowledged it; zero for no wait.
 *     If null, the caller awaits the first attempt of every branch
 * @param rounds the operations that all branches are asked to do before the decision, one after the other
 * @param order the order of the calls in the first round
 * @param defaultWait runs the wait for the first attempts on the caller's thread, at once or later
 */
public record TxnTerms(
        Duration timeout,
        @Nullable Duration phase2Timeout,
        List<Operation> rounds,
        PrepareOrder order,
        Executor defaultWait) {
    /** A timeout of 10 s, and one round of parallel calls. */
    public static final TxnTerms DEFAULTS =
            new TxnTerms(Duration.ofSeconds(10), null, List.of(Operation.TRY), PrepareOrder.NONE, Runnable::run);

    private static final Duration MIN = Duration.ofMillis(1);
    private static final Duration MAX = Duration.ofHours(1);

    public TxnTerms {
        rounds = List.copyOf(rounds);
    }

    /** The same options with another order of the calls. */
    public TxnTerms withOrder(PrepareOrder newOrder) {
        return new TxnTerms(timeout, phase2Timeout, rounds, newOrder, defaultWait);
    }

    /** The same options with another time for the default wait. */
    public TxnTerms withDefaultWait(Executor newDefaultWait) {
        return new TxnTerms(timeout, phase2Timeout, rounds, order, newDefaultWait);
    }

    /**
     * The same options for a three-phase commit, which has two rounds. In the second round, all branches are told that
     * all have voted yes.
     */
    public TxnTerms threePhase() {
        return new TxnTerms(
                timeout, phase2Timeout, List.of(Operation.CAN_COMMIT, Operation.PRE_COMMIT), order, defaultWait);
    }

    /** Whether this is a three-phase commit, in which the branches learn the result of the vote before the decision. */
    public boolean isThreePhase() {
        return rounds.size() > 1;
    }

    /**
     * The same options with another timeout.
     *
     * @param newTimeout 1 ms to 1 hour
     */
    public TxnTerms withTimeout(Duration newTimeout) {
        return new TxnTerms(checked("timeout", newTimeout, MIN), phase2Timeout, rounds, order, defaultWait);
    }

    /**
     * The same options with another wait after the decision.
     *
     * @param newPhase2Timeout up to 1 hour; zero for no wait at all
     */
    public TxnTerms withPhase2Timeout(Duration newPhase2Timeout) {
        return new TxnTerms(
                timeout, checked("awaitPhase2", newPhase2Timeout, Duration.ZERO), rounds, order, defaultWait);
    }

    private static Duration checked(String field, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(field + " must be between " + min + " and " + MAX + ", was " + value);
        }
        return value;
    }
}
