package io.coordkit.spring.internal.transaction;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks a transaction of this thread from its beginning to its commit or rollback. Spring itself does not tell whether a
 * transaction has ended, because it keeps everything bound while the listeners run. Needs {@code spring-tx}.
 */
final class TransactionMark implements TransactionSynchronization {
    /** The holder of the transaction's connection; null for a manager of JTA, or of no SQL database. */
    final @Nullable Object holder;

    final boolean isJta;
    final boolean isReadOnly;
    private boolean hasEnded;

    /** The key under which a mark is bound, also while a transaction of another manager runs. */
    private record Of(Object holder) {}

    private TransactionMark(@Nullable Object holder, boolean isJta, boolean isReadOnly) {
        this.holder = holder;
        this.isJta = isJta;
        this.isReadOnly = isReadOnly;
    }

    /** Call this when a transaction has begun. */
    static void begin(@Nullable Object holder, boolean isJta, boolean isReadOnly) {
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && innermost() == null) { // a manager may be watched twice
            TransactionMark mark = new TransactionMark(holder, isJta, isReadOnly);
            mark.resume();
            if (holder != null) {
                forget(holder);
                TransactionSynchronizationManager.bindResource(new Of(holder), mark);
            }
            TransactionSynchronizationManager.registerSynchronization(mark);
        }
    }

    /** Call this when the listeners of the holder's transaction have run. */
    static void forget(Object holder) {
        TransactionSynchronizationManager.unbindResourceIfPossible(new Of(holder));
    }

    static @Nullable TransactionMark innermost() {
        return (TransactionMark) TransactionSynchronizationManager.getResource(TransactionMark.class);
    }

    static @Nullable TransactionMark of(Object holder) {
        return (TransactionMark) TransactionSynchronizationManager.getResource(new Of(holder));
    }

    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(TransactionMark.class);
    }

    @Override
    public void resume() {
        suspend();
        TransactionSynchronizationManager.bindResource(TransactionMark.class, this);
    }

    @Override
    public void afterCommit() {
        hasEnded = true;
    }

    @Override
    public void afterCompletion(int status) {
        hasEnded = true;
        suspend();
        if (holder != null && status == STATUS_UNKNOWN) { // Spring may not call the listener that forgets the mark
            forget(holder);
        }
    }
}
