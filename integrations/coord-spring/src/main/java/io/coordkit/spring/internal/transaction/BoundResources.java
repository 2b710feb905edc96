package io.coordkit.spring.internal.transaction;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Changes what Spring has bound to this thread, and undoes these changes at its close. Not thread-safe. */
final class BoundResources implements AutoCloseable {
    private final Deque<Runnable> undo = new ArrayDeque<>();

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
        Trigger trigger = new Trigger(check);
        replace(key, trigger);
        undo.push(() -> trigger.isArmed = false);
    }

    /** As {@link #beforeUse}, if the key has no resource. One that the code binds after the check stays bound. */
    void beforeUseIfUnbound(Object key, Runnable check) {
        if (peek(key) == null) {
            Trigger trigger = new Trigger(check);
            set(key, trigger);
            undo.push(() -> {
                trigger.isArmed = false;
                if (trigger.equals(peek(key))) {
                    set(key, null);
                }
            });
        }
    }

    /** Unlike {@code getResource}, this does not count as a use of the resource. */
    static @Nullable Object peek(Object key) {
        return TransactionSynchronizationManager.getResourceMap()
                .get(TransactionSynchronizationUtils.unwrapResourceIfNecessary(key));
    }

    /** Unbinds all resources, and returns them. Runs no check of {@link #beforeUse}. */
    Collection<Object> hideAll() {
        Map<Object, Object> bound = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        bound.forEach((key, resource) -> {
            if (resource instanceof Trigger trigger) {
                trigger.isArmed = false;
                undo.push(() -> trigger.isArmed = true);
            }
            set(key, null);
            undo.push(() -> set(key, resource));
        });
        return bound.values();
    }

    /** Spring calls {@link #isVoid} whenever it finds or unbinds a resource. */
    private static final class Trigger extends ResourceHolderSupport {
        private final Runnable check;
        private boolean isArmed = true;

        Trigger(Runnable check) {
            this.check = check;
        }

        @Override
        public boolean isVoid() {
            if (isArmed) {
                check.run();
            }
            return true;
        }
    }

    void atClose(Runnable action) {
        undo.push(action);
    }

    /** Idempotent. */
    @Override
    public void close() {

        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }
}
