package io.coordkit.lock.etcd;

import io.coordkit.internal.concurrent.SharedTimer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the {@link EtcdBaton}s for all waiters of one lease, by one watch. A baton may be lost, because each waiter
 * also watches the key ahead of it. The watch ends soon after the last wait, so an idle client sends no pings.
 * Thread-safe.
 */
final class EtcdInbox {
    private static final WatchOption PUTS =
            WatchOption.builder().withNoDelete(true).build();

    private final Watch watches;
    private final EtcdLayout layout;
    private final Duration idleTime;
    private final Map<ByteSequence, Consumer<EtcdBaton>> waiters = new ConcurrentHashMap<>();
    private @Nullable Receiver receiver;
    private @Nullable Future<?> idleCheck;
    private boolean isUsed;

    /** @param idleTime the watch ends at most twice this time after the last wait */
    EtcdInbox(Watch watches, EtcdLayout layout, Duration idleTime) {
        this.idleTime = idleTime;
        this.watches = watches;
        this.layout = layout;
    }

    /** Passes the batons for a key to its waiter, until {@link #remove}. Replaces a watch that has failed. */
    synchronized void add(ByteSequence key, Consumer<EtcdBaton> waiter) {
        waiters.put(key, waiter);
        isUsed = true;
        if (receiver == null || receiver.hasEnded) {
            close();
            Receiver next = new Receiver();
            next.watcher = watches.watch(layout.inbox(EtcdLayout.leaseOf(key)), PUTS, next);
            receiver = next;
            closeWhenIdle(next);
        }
    }

    void remove(ByteSequence key, Consumer<EtcdBaton> waiter) {
        waiters.remove(key, waiter);
    }

    private synchronized void closeWhenIdle(Receiver checked) {
        if (checked != receiver) {
            return;
        }
        if (isUsed || !waiters.isEmpty()) {
            isUsed = false;
            idleCheck = SharedTimer.cancellable(idleTime, () -> closeWhenIdle(checked));
        } else {
            close();
        }
    }

    /** Ends the watch. A later waiter starts a new one. */
    synchronized void close() {
        if (idleCheck != null) {
            idleCheck.cancel(false);
        }
        if (receiver != null && receiver.watcher != null) {
            receiver.watcher.close();
        }
        receiver = null;
    }

    /** Never takes the inbox's monitor, because jetcd may call it while holding a monitor of its own. */
    private final class Receiver implements Watch.Listener {
        private Watch.@Nullable Watcher watcher;
        private volatile boolean hasEnded;

        @Override
        public void onNext(WatchResponse response) {
            for (WatchEvent event : response.getEvents()) {
                EtcdBaton.decode(event.getKeyValue().getValue())
                        .ifPresent(baton ->
                                waiters.getOrDefault(baton.key(), late -> {}).accept(baton));
            }
        }

        @Override
        public void onError(Throwable failure) {
            hasEnded = true;
        }

        @Override
        public void onCompleted() {
            hasEnded = true;
        }
    }
}
