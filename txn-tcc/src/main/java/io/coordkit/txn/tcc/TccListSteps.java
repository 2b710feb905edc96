package io.coordkit.txn.tcc;

import java.sql.SQLException;

/**
 * TCC steps with a batch confirm, which confirms many reservations in one local transaction. Under load, that saves
 * commits. If many orders update the same product (a hot row), their confirms can become one {@code UPDATE}.
 *
 * <p>Coordkit forms a batch only if several confirms are waiting at the same time. A single confirm still goes to
 * {@link #onConfirm}. Both methods must have the same effect. No batches are formed if the application has a
 * {@link io.coordkit.StepHook}, because a batch would mix tenants.
 *
 * <p>If an action of Jdbi's {@code afterCommit} throws, Jdbi skips the later actions of the same handle. So if each
 * order of a batch registers an action, give each its own handle: {@code list.handle().getJdbi().useHandle(...)}.
 *
 * <h2>When batches form, and if one fails</h2>
 *
 * <p>While one confirm runs, newly arriving confirms form a batch of up to 32. The batch starts when that confirm ends,
 * or has run for 20 ms. A confirm that arrives alone, or is a retry, is never batched. With
 * {@link io.coordkit.CoordkitSetup#locking}, each confirm gets its locks before it joins a batch. So confirms that need the
 * same lock never share one, unless you use {@code lockingTries}.
 *
 * <p>A batch of confirms belongs to several transactions. So it appears in no trace, and its log lines have no
 * {@code gid} in their MDC. If you have a tenant hook, Coordkit does not batch, because a batch could mix tenants.
 *
 * <p>If a batch of confirms fails, Coordkit rolls it back, and confirms each order separately. The failure does not
 * count towards {@code coordkit.tcc.max-attempts}. If one order's row is locked, the whole batch waits, and fails after
 * 250 ms, or after 1 s on MySQL and MariaDB.
 *
 * <p>If your batch function calls a stored procedure that commits midway, Coordkit cannot tell which orders are
 * confirmed. Every branch of that batch then needs attention.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public interface TccListSteps<Q, R> extends TccSteps<Q, R> {
    /**
     * Confirms all reservations of the list, in one local transaction. The rules of {@link TccSteps} apply. Change rows
     * in the same order as the try does, to avoid deadlocks.
     *
     * <p>If this method throws, the whole list is rolled back, and {@link #onConfirm} runs for each of its items. That
     * also happens if a statement waits for a locked row for 250 ms, or for 1 s on MySQL and MariaDB.
     */
    void onConfirmList(ConfirmList<Q, R> list) throws SQLException;

    /** The confirm of a list as a lambda. */
    @FunctionalInterface
    interface ListEnd<Q, R> {
        /** See {@link TccListSteps#onConfirmList}. */
        void run(ConfirmList<Q, R> list) throws SQLException;
    }
}
