package io.coordkit.observe;

import io.coordkit.internal.logging.StackTraces;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes all events to another observer, and logs its exceptions instead of throwing them. */
final class GuardedObserver implements CoordObserver {
    private static final Logger log = LoggerFactory.getLogger(CoordObserver.class);

    private final CoordObserver observer;
    private final StackTraces traces = new StackTraces();

    GuardedObserver(CoordObserver observer) {
        this.observer = observer;
    }

    @Override
    public void on(CoordEvent event) {
        try {
            observer.on(event);
        } catch (RuntimeException | Error e) {
            Throwable trace = traces.ifDue(e);
            if (trace != null) {
                log.warn("The observer failed on event {}. The operation itself is not affected", event, trace);
            }
        }
    }

    @Override
    public CoordObserver forBackend(String backend) {
        return new GuardedObserver(observer.forBackend(backend));
    }

    @Override
    public CoordObserver guarded() {
        return this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GuardedObserver guarded && observer.equals(guarded.observer);
    }

    @Override
    public int hashCode() {
        return observer.hashCode();
    }
}
