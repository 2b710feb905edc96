package io.coordkit.spring.internal.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks a transaction of this thread from its beginning to its commit or rollback. Spring itself does not tell whether a
 * transaction has ended, because it keeps everything bound while the listeners run. Needs {@code spring-tx}.
 */
final class TransactionMark implements TransactionSynchronization {
    /**
     * The holder of the transaction's connection, or the transaction of a {@link JoiningManager}. Null for a manager of JTA, or
     * of no SQL database.
     */
    final @Nullable Object holder;

    final boolean isJta;
    final boolean isReadOnly;
    /** How many transactions with a connection this thread had when this one began. */
    private final long depth = TransactionSynchronizationManager.getResourceMap().keySet().stream()
            .filter(Of.class::isInstance)
            .count();

    private final List<Runnable> checks = new ArrayList<>(0);

    /** Spring takes callbacks only for the innermost transaction. These wait until this one is that again. */
    private final List<TransactionSynchronization> waiting = new ArrayList<>(0);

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

    /**
     * Returns the outermost writing transaction whose connection this thread can still use. A transaction of another
     * manager does not take it away.
     */
    static Optional<TransactionMark> outermostWriting() {
        return withBoundHolder()
                .filter(mark -> !mark.hasEnded && !mark.isReadOnly)
                .min(Comparator.comparingLong(mark -> mark.depth));
    }

    /** Returns the transactions whose listeners are running. */
    static Stream<TransactionMark> ended() {
        return withBoundHolder().filter(TransactionMark::hasEnded);
    }

    private static Stream<TransactionMark> withBoundHolder() {
        Collection<Object> bound =
                TransactionSynchronizationManager.getResourceMap().values();
        return bound.stream()
                .flatMap(each -> each instanceof TransactionMark mark ? Stream.of(mark) : Stream.empty())
                .filter(mark -> mark.holder != null && bound.contains(mark.holder))
                .distinct();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean isInnermost() {
        return equals(innermost());
    }

    void register(TransactionSynchronization callback) {
        if (isInnermost()) {
            TransactionSynchronizationManager.registerSynchronization(callback);
        } else {
            waiting.add(callback);
        }
    }

    /** Spring would not call a callback that a listener registers before the commit, so {@link #check} runs these. */
    void addCheck(Runnable check) {
        checks.add(check);
    }

    /** Call this right before the commit. */
    void check() {
        checks.forEach(Runnable::run);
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
        waiting.forEach(TransactionSynchronizationManager::registerSynchronization);
        waiting.clear();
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
