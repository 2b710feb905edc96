package io.coordkit.lock.etcd;

import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.internal.concurrent.SharedTimer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches one key at a time for a lock request that waits, and wakes the request when the key is deleted. If the
 * connection breaks, the client library resumes the watch. If the watch ends for good, the request is woken a moment
 * later and can start a new watch. Thread-safe.
 *
 * <p>A watch begins at the present, because etcd serves one that begins at an older revision only every 100 ms. So it
 * does not report a deletion since the request has read the key. When etcd announces that the watch exists, it names
 * its revision. If that differs from the revision of the read, the key is read again. A resumed watch is announced too.
 */
final class EtcdWatch {
    private static final Duration PAUSE_AFTER_END = Duration.ofMillis(500);
    /**
     * How long the client library has to resume a broken watch. It usually does this after half a second. After the
     * longer time, the watch is given up, because the library does not resume a watch that etcd refused to create.
     */
    private static final Duration MAX_BREAK = Duration.ofSeconds(2);

    private final Watch watches;
    private final Runnable wake;
    private final AtomicReference<@Nullable Subscription> current = new AtomicReference<>();

    EtcdWatch(Watch watches, Runnable wake) {
        this.watches = watches;
        this.wake = wake;
    }

    /**
     * Watches the given key instead of the previous one. The request is woken when the key is deleted.
     *
     * @param readAt a revision of etcd at which the key existed
     * @param stillExists reads whether the key has not been deleted since. It must not trust a member that lags behind
     */
    void follow(ByteSequence key, long readAt, Supplier<CompletableFuture<Boolean>> stillExists) {
        Subscription now = current.get();
        if (now != null && now.isOn(key)) {
            return;
        }
        stop();
        Subscription next = new Subscription(key, readAt, stillExists, 1);
        current.set(next);
        begin(next);
    }

    private void begin(Subscription next) {
        WatchOption deletions = WatchOption.builder()
                .withNoPut(true)
                .withRequireLeader(true)
                .withCreateNotify(true)
                .build();
        next.began(watches.watch(next.key, deletions, next));
    }

    void stop() {
        Subscription over = current.getAndSet(null);
        if (over != null) {
            over.end();
        }
    }

    /** As {@link #stop}, but the work of closing the watch is done after the delay. */
    void stopAfter(Duration delay) {
        Subscription over = current.getAndSet(null);
        if (over != null) {
            SharedTimer.after(delay, over::end);
        }
    }

    private final class Subscription implements Watch.Listener {
        private final ByteSequence key;
        private final long readAt;
        private final Supplier<CompletableFuture<Boolean>> stillExists;
        private final int attempt;
        private final AtomicReference<Watch.@Nullable Watcher> watcher = new AtomicReference<>();
        private final AtomicInteger breaks = new AtomicInteger();
        private volatile int resumedBreaks;
        private volatile boolean over;

        Subscription(ByteSequence key, long readAt, Supplier<CompletableFuture<Boolean>> stillExists, int attempt) {
            this.key = key;
            this.readAt = readAt;
            this.stillExists = stillExists;
            this.attempt = attempt;
        }

        boolean isOn(ByteSequence wanted) {
            return !over && key.equals(wanted);
        }

        void began(Watch.Watcher begun) {
            watcher.set(begun);
            if (over) {
                begun.close();
            }
        }

        void end() {
            over = true;
            Watch.Watcher begun = watcher.get();
            if (begun != null) {
                begun.close();
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            resumedBreaks = breaks.get();
            if (response.getEvents().stream().anyMatch(this::isNewDeletion)) {
                wake.run();
            } else if (response.isCreatedNotify() && response.getHeader().getRevision() != readAt) {
                var _ = stillExists.get().exceptionally(unknown -> false).thenAccept(exists -> {
                    if (!exists && !over) {
                        wake.run();
                    }
                });
            }
        }

        /** A member that lags behind also reports the deletion of an earlier key with the same name. */
        private boolean isNewDeletion(WatchEvent event) {
            return event.getEventType() == WatchEvent.EventType.DELETE
                    && event.getKeyValue().getModRevision() > readAt;
        }

        /** After a learner has rejected the watch, the client library would resume it half a second later, or never. */
        private void moveToNextMember() {
            Subscription next = new Subscription(key, readAt, stillExists, attempt + 1);
            if (current.compareAndSet(this, next)) {
                end();
                begin(next);
            }
        }

        @Override
        public void onError(Throwable failure) {
            Optional<Duration> pause = EtcdCalls.pauseAfter(failure, attempt);
            if (pause.isPresent()) {
                over = true;
                SharedTimer.after(pause.get(), this::moveToNextMember);
                return;
            }
            int broken = breaks.incrementAndGet();
            SharedTimer.after(MAX_BREAK, () -> {
                if (!over && resumedBreaks < broken && breaks.get() == broken) {
                    end();
                    wake.run(); // the next request starts a new watch
                }
            });
        }

        @Override
        public void onCompleted() {
            if (!over) {
                over = true;
                SharedTimer.after(PAUSE_AFTER_END, wake);
            }
        }
    }
}
