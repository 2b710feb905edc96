package io.coordkit.spring.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Changes what Spring has bound to this thread, and undoes these changes at its close. Not thread-safe. */
final class BoundResources implements AutoCloseable {
    private final Deque<Runnable> undo = new ArrayDeque<>();
    private boolean isClosed;

    /** @param value null to bind nothing */
    void replace(Object key, @Nullable Object value) {
        Object before = set(key, value);
        undo.push(() -> set(key, before));
    }

    private static @Nullable Object set(Object key, @Nullable Object value) {
        Object before = TransactionSynchronizationManager.unbindResourceIfPossible(key);
        if (value != null) {
            TransactionSynchronizationManager.bindResource(key, value);
        }
        return before;
    }

    /**
     * Runs a check as soon as any code looks for the resource of this key. Managers, repositories and templates all do that
     * before their first statement. If the check returns, the code finds no resource.
     */
    void beforeUse(Object key, Runnable check) {
        replace(key, new ResourceHolderSupport() {
            @Override
            public boolean isVoid() {
                if (!isClosed) {
                    check.run();
                }
                return true;
            }
        });
    }

    /** Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }
}
