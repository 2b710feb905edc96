package io.coordkit.jta;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The actions after one JTA transaction. They share a listener, because JTA promises no order of listeners. Thread-safe:
 * after a timeout, they run on a thread of the manager.
 */
final class JtaEnd {
    private static final Map<JtaTransaction, JtaEnd> OPEN = new ConcurrentHashMap<>();

    private final List<Runnable> actions = new ArrayList<>();
    private final List<Runnable> releases = new ArrayList<>();
    private boolean hasEnded;

    private JtaEnd() {}

    /** Empty if the transaction takes no further listener. */
    static Optional<JtaEnd> of(JtaTransaction transaction) {
        JtaEnd created = new JtaEnd();
        JtaEnd known = OPEN.putIfAbsent(transaction, created);
        if (known != null) {
            return Optional.of(known);
        }
        if (transaction.register(JtaListener.afterEnd(() -> created.run(transaction)))) {
            return Optional.of(created);
        }
        OPEN.remove(transaction);
        return Optional.empty();
    }

    /** Returns false if the transaction has ended. */
    synchronized boolean addAction(Runnable action) {
        return !hasEnded && actions.add(action);
    }

    /** Returns false if the transaction has ended. */
    synchronized boolean addRelease(Runnable release) {
        return !hasEnded && releases.add(release);
    }

    private void run(JtaTransaction transaction) {
        synchronized (this) {
            hasEnded = true;
        }
        OPEN.remove(transaction);
        try {
            actions.forEach(Runnable::run);
        } finally {
            releases.forEach(Runnable::run);
        }
    }
}
