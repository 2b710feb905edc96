package io.coordkit.txn.coordinator.internal;

import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.internal.LogMembership;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * The settings and services that all transactions of one coordinator share.
 *
 * @param participants the participants by name. The map never changes, so recovery finds all participants
 * @param home the name of the transaction log
 * @param identity a random ID that distinguishes the log from others of the same name
 * @param replaced the marks of lost logs that this log replaces, see {@link StoredLogId#marked}
 * @param membership this coordinator's lease on the log
 * @param maxAttempts how often a confirm or cancel is tried before an operator is needed
 * @param retention how long finished transactions stay in the log
 * @param random gives numbers from 0 (inclusive) to 1 (exclusive), for the random part of waits
 * @param afterClose closes what was opened together with the coordinator
 * @param localWorkAsCaller whether local work runs on its caller's thread
 */
public record CoordinatorRuntime(
        LogOfKind log,
        String home,
        String identity,
        Set<String> replaced,
        LogMembership membership,
        Map<String, BranchEndpoint> participants,
        CoordinatorThreads threads,
        BranchCaller caller,
        CoordObserver observer,
        RetrySchedule retry,
        Duration callTimeout,
        int maxAttempts,
        Duration retention,
        DoubleSupplier random,
        Runnable afterClose,
        boolean localWorkAsCaller) {
    public CoordinatorRuntime {
        participants = Map.copyOf(participants);
        replaced = Set.copyOf(replaced);
    }

    /** The deadline of a transaction that begins now, by the log's clock. */
    Instant deadline(Duration timeout) {
        return membership.logTime().plus(timeout).truncatedTo(ChronoUnit.MILLIS);
    }

    /** Tells participants which coordinator calls them, and which transaction log knows the outcome. */
    TxnOrigin origin(long epoch, Instant deadline) {
        return new TxnOrigin(home, StoredLogId.marked(membership.coordinator(), identity), epoch, deadline);
    }

    long nanoTime() {
        return threads.scheduler().nanoTime();
    }

    Duration since(long startNanos) {
        return Duration.ofNanos(nanoTime() - startNanos);
    }

    /** The wait before the next attempt, after that many failures. */
    Duration delay(int failures) {
        return retry.delay(failures, random);
    }
}
