package io.coordkit.txn.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Claimed messages of one key, which are delivered in order. The batch ends at the first failure. Times are by
 * {@link System#nanoTime}. Thread-safe; no method blocks.
 */
final class MessageBatch {
    /** After this time, a batch starts no further message. So its progress is stored, and other keys get a turn. */
    static final long TURN = Duration.ofSeconds(1).toNanos();

    final long claim;
    final long claimed;

    /** Completes if the outbox no longer waits for the stage of the current call. */
    final CompletableFuture<Boolean> givenUp = new CompletableFuture<>();

    /** Changed only by {@link #splitOff}. */
    volatile List<StoredMessage> messages;

    /** Whether the key may have later messages, which wait for this batch. Used only by the sender's thread. */
    boolean hasFollowers;

    private final AttemptKind attempt;
    private long leaseBegan;
    private int delivered;
    private @Nullable String error;
    private @Nullable Thread caller;
    private boolean isCalling;
    private long callBegan;
    private boolean isLast;
    private boolean hasEnded;
    private boolean isReported;

    /** @param claimed a time before the claim was sent */
    MessageBatch(long claim, long claimed, List<StoredMessage> messages) {
        this.claim = claim;
        this.claimed = claimed;
        this.leaseBegan = claimed;
        this.messages = messages;
        this.attempt = messages.get(0).attempt();
    }

    MessageKey key() {
        return messages.get(0).key();
    }

    AttemptKind attempt() {
        return attempt;
    }

    /** Whether a further message may be delivered. If not, the batch has ended. */
    synchronized boolean hasNext(long now, Duration lease) {
        hasEnded |= isLast
                || delivered == messages.size()
                || now - leaseBegan >= lease.toNanos()
                || (delivered > 0 && now - claimed >= TURN);
        return !hasEnded;
    }

    /** Returns the message that this thread must deliver now. Null if the batch has ended. */
    synchronized @Nullable StoredMessage begin(long now, Duration lease) {
        if (!hasNext(now, lease)) {
            return null;
        }
        caller = Thread.currentThread();
        isCalling = true;
        callBegan = now;
        return messages.get(delivered);
    }

    /** The call continues without this thread, which must no longer be interrupted for it. */
    synchronized void leaveThread() {
        caller = null;
    }

    /** Records that the call has succeeded. Returns false if the batch has ended before. */
    synchronized boolean succeeded() {
        caller = null;
        isCalling = false;
        if (!hasEnded) {
            delivered++;
        }
        return !hasEnded;
    }

    /**
     * Ends the batch after a call. Returns false if it has ended before.
     *
     * @param failure null if the message was not tried
     */
    synchronized boolean end(@Nullable String failure) {
        caller = null;
        isCalling = false;
        return abort(failure);
    }

    /** Ends the batch if its call has exceeded its timeout, and returns the message of this call. */
    synchronized Optional<StoredMessage> abortLateCall(long now, DeliveryTimeouts limits) {
        return isCalling ? abortCallAfter(now, limit(limits)) : Optional.empty();
    }

    /** As {@link #abortLateCall}, with the same limit for each attempt. */
    synchronized Optional<StoredMessage> abortCallAfter(long now, Duration limit) {
        return hasCalledFor(now, limit) && abort(DeliveryTimeouts.error(limit))
                ? Optional.of(messages.get(delivered))
                : Optional.empty();
    }

    synchronized boolean hasCalledFor(long now, Duration time) {
        return isCalling && now - callBegan >= time.toNanos();
    }

    /** Keeps only the message of the running call. Returns the others as a batch whose result must be stored. */
    synchronized Optional<MessageBatch> splitOff() {
        if (hasEnded || !isCalling || messages.size() == 1) {
            return Optional.empty();
        }
        List<StoredMessage> others = new ArrayList<>(messages);
        messages = List.of(others.remove(delivered));
        MessageBatch rest = new MessageBatch(claim, claimed, others);
        rest.delivered = delivered;
        hasFollowers |= delivered < others.size();
        delivered = 0;
        return Optional.of(rest);
    }

    /** Returns the message of a call that was late at that time and still runs, but only once. */
    synchronized Optional<StoredMessage> reportLateCall(long time, DeliveryTimeouts limits) {
        if (isReported || !isLate(time, limits)) {
            return Optional.empty();
        }
        isReported = true;
        return Optional.of(messages.get(delivered));
    }

    private boolean isLate(long time, DeliveryTimeouts limits) {
        return isCalling && hasCalledFor(time, limit(limits));
    }

    private Duration limit(DeliveryTimeouts limits) {
        return limits.after(messages.get(delivered).lastError());
    }

    /** Ends the batch and interrupts its call. Returns false if it has ended before. */
    synchronized boolean abort(@Nullable String failure) {
        if (hasEnded) {
            return false;
        }
        hasEnded = true;
        error = failure;
        if (caller != null) {
            caller.interrupt();
        }
        return true;
    }

    /** Lets a running call finish, and starts no other. */
    synchronized void stop() {
        isLast = true;
        hasEnded |= !isCalling;
    }

    synchronized void renewed(long sent) {
        leaseBegan = sent;
    }

    synchronized long leaseBegan() {
        return leaseBegan;
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the destination has not answered a call yet. After an abort, this can last for any time. */
    synchronized boolean isCalling() {
        return isCalling;
    }

    synchronized List<StoredMessage> delivered() {
        return messages.subList(0, delivered);
    }

    /** The failure of the first message after the delivered ones. */
    synchronized Optional<String> error() {
        return Optional.ofNullable(error);
    }

    synchronized List<StoredMessage> untried() {
        return messages.subList(delivered + (error == null ? 0 : 1), messages.size());
    }
}
