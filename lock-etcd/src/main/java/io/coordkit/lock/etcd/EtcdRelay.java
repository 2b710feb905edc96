package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.internal.concurrent.SharedTimer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EtcdBaton}s of one waiter's key: the baton that it receives, and the one that it passes on. A key that
 * joins the queue again needs a new relay. Thread-safe.
 */
final class EtcdRelay {
    /** etcd reports a deletion and its baton by two watches, in any order, but almost at the same time. */
    static final Duration BATON_DELAY = Duration.ofMillis(1);

    private final EtcdTransactions etcd;
    private final EtcdInbox inbox;
    private final String queue;
    private final ByteSequence key;
    private final long revision;
    private final Runnable wake;
    private final Consumer<EtcdBaton> receiver = this::receive;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private volatile @Nullable EtcdBaton received;
    private volatile Optional<EtcdBaton> toPass = Optional.empty();

    /** @param revision the revision at which the key was created */
    EtcdRelay(EtcdTransactions etcd, EtcdInbox inbox, String queue, ByteSequence key, long revision, Runnable wake) {
        this.etcd = etcd;
        this.inbox = inbox;
        this.queue = queue;
        this.key = key;
        this.revision = revision;
        this.wake = wake;
    }

    void listen() {
        inbox.add(key, receiver);
    }

    void stopListening() {
        inbox.remove(key, receiver);
    }

    private void receive(EtcdBaton baton) {
        if (baton.revision() == revision) { // an earlier entry may have had the same key
            received = baton;
            wakeOnce();
        }
    }

    /** Wakes the waiter, unless a baton does that within a moment. A read would delay that baton. */
    void wakeUnlessBatonArrives() {
        if (received == null) {
            SharedTimer.after(BATON_DELAY, () -> {
                if (received == null) {
                    wakeOnce();
                }
            });
        }
    }

    /** A late baton follows the wake-up for the deletion. The waiter's next request sees both. */
    private void wakeOnce() {
        if (!isWoken.getAndSet(true)) {
            wake.run();
        }
    }

    /** Lets the next event wake the waiter again. Call this before each request reads the baton or the queue. */
    void requestBegins() {
        isWoken.set(false);
    }

    /** Returns true if a baton has arrived, which means that the key has got the mutex. Prepares the next baton. */
    boolean acceptBaton() {
        EtcdBaton baton = received;
        if (baton == null) {
            return false;
        }
        toPass = baton.rest();
        if (toPass.isEmpty()) { // if the answer comes after the release, the next waiter reads the queue itself
            var _ = EtcdCalls.send(() -> etcd.successors(EtcdLayout.bytes(queue), revision))
                    .thenAccept(reply -> holdsBefore(reply.getKvs()));
        }
        return true;
    }

    /** Notes the keys that follow. Call this method only if the key holds the mutex. */
    void holdsBefore(List<KeyValue> successors) {
        toPass = EtcdBaton.forKeys(queue, successors);
    }

    /** The baton for the release. Empty if the key has never held the mutex, or if no successor is known. */
    Optional<EtcdBaton> toPass() {
        return toPass;
    }
}
