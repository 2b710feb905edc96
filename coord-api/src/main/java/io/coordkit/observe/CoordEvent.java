package io.coordkit.observe;

import java.time.Duration;
import java.time.Instant;

/**
 * An event in the life of a lock, an ID generator, a transaction, a saga or a message. The events of sagas are in
 * {@link io.coordkit.saga.SagaEvent}, and those of messages in {@link io.coordkit.outbox.OutboxEvent}. Later versions
 * may add kinds of events, so an observer must ignore kinds that it does not know.
 */
public interface CoordEvent {

    /**
     * A caller has requested a lock, and now waits for the answer. {@link LockAcquired} or {@link LockNotAcquired}
     * follows.
     */
    record LockRequested(String lock) implements CoordEvent {}

    /**
     * A caller has acquired a lock.
     *
     * @param waited the time from the call until the caller had the lock
     * @param handedOver true if the previous holder in the same client handed the lock over directly, without a call to
     *     the store
     */
    record LockAcquired(String lock, long token, Duration waited, boolean handedOver) implements CoordEvent {}

    /** A holder has released its lock. */
    record LockReleased(String lock, long token, Duration held) implements CoordEvent {}

    /** A lock was lost before its holder had released it, for example because it expired. */
    record LockLost(String lock, long token, String reason) implements CoordEvent {}

    /**
     * A caller did not get a lock and no longer waits for it. The reason is one word, for example {@code busy},
     * {@code cancelled}, {@code interrupted}, {@code unreachable} or {@code closed}.
     */
    record LockNotAcquired(String lock, String reason, Duration waited) implements CoordEvent {}

    /**
     * A call to the lock store failed. The {@code call} is {@code request} (get the lock), {@code renew} (keep it),
     * {@code extend} (set a new end of its lease), {@code poll} (ask whether its lease is lost) or {@code abandon}
     * (release it, or stop waiting for it).
     */
    record LockCallFailed(String lock, String call, String error) implements CoordEvent {}

    /**
     * An operator has used this client to take a lock from its holder by force.
     *
     * @param token the smallest fencing token that the old holder can have
     * @param immediately true if the next client may get the lock before the old holder learns of the loss
     */
    record LockForced(String lock, String holder, long token, String reason, boolean immediately)
            implements CoordEvent {}

    /**
     * An ID generator has received a range of IDs from its store.
     *
     * @param from the first ID of the range
     * @param to the first ID after the range
     * @param took how long the request took
     */
    record IdRangeAllocated(String tag, long from, long to, Duration took) implements CoordEvent {}

    /**
     * A segment generator has found that the counter in its store went back, as after a failover to a lagging replica.
     * The generator skips ahead, but duplicate IDs may have been issued.
     *
     * @param expected the lowest ID with which the next range should have begun
     * @param found the ID with which it began
     */
    record IdCounterWentBack(String tag, long expected, long found) implements CoordEvent {}

    /** A caller had to wait for an ID, because the generator waited for its clock or for a new range of IDs. */
    record IdStalled(String tag, String reason, Duration waited) implements CoordEvent {}

    /**
     * An ID generator has obtained its worker ID. The worker ID is a part of all its IDs, and distinguishes it from
     * other generators.
     *
     * @param source where the worker ID comes from, for example {@code redis} or {@code fixed}
     * @param from the earliest timestamp that the generator may put into its IDs
     */
    record WorkerLeaseAcquired(String tag, int worker, String source, Instant from) implements CoordEvent {}

    /** The lease of a worker ID was renewed. The generator may issue IDs with times up to {@code until}. */
    record WorkerLeaseRenewed(String tag, int worker, Instant until) implements CoordEvent {}

    /**
     * The lease of a worker ID could not be renewed, for example because the store did not answer. The generator
     * can still issue IDs until its reserved time ends. Also reports each failed attempt to replace a lost worker ID.
     */
    record WorkerLeaseRenewalFailed(String tag, int worker, String error) implements CoordEvent {}

    /**
     * An ID generator has lost its worker ID to another generator. It issues no IDs until it has another worker ID,
     * which {@link WorkerLeaseAcquired} reports.
     */
    record WorkerLeaseLost(String tag, int worker, String reason) implements CoordEvent {}

    /** An ID generator has returned its worker ID. None of its IDs contains a later time than {@code lastUsed}. */
    record WorkerLeaseReleased(String tag, int worker, Instant lastUsed) implements CoordEvent {}

    /**
     * A transaction has begun, and its branches are called next. A branch is the part of a transaction that one
     * participant carries out.
     *
     * @param branches the number of branches so far; the transaction's body may add more
     */
    record TxnBegan(String gid, int branches) implements CoordEvent {}

    /** The decision to commit or abort a transaction is stored durably. */
    record TxnDecided(String gid, boolean committed, String reason, Duration sinceBegin) implements CoordEvent {}

    /**
     * A participant has answered a call for its branch of a transaction, or the call has failed. Usual operations are
     * {@code TRY}, {@code CONFIRM} and {@code CANCEL}. In a two-phase commit they mean prepare, commit and roll back.
     * The result is {@code done} after a success. Otherwise it describes the refusal or the failure.
     */
    record TxnBranchCalled(String gid, String branch, String operation, int attempt, String result)
            implements CoordEvent {}

    /**
     * All participants have acknowledged the decision to commit or abort a transaction. The transaction is complete.
     */
    record TxnFinished(String gid, boolean committed, Duration sinceBegin) implements CoordEvent {}

    /**
     * A coordinator has stopped retrying a call for a transaction that is already decided. The transaction stays
     * unfinished until an operator acts.
     */
    record TxnNeedsAttention(String gid, String trouble) implements CoordEvent {}

    /**
     * A coordinator has taken over unfinished transactions, and now completes them. They belonged to another
     * coordinator, or to its own run before a restart.
     *
     * @param unfinished the number of these transactions; 0 is reported only when a coordinator starts
     */
    record TxnRecovered(int unfinished) implements CoordEvent {}
}
