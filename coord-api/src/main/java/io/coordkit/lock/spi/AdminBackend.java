package io.coordkit.lock.spi;

import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Inspects the mutexes of a store and releases them by force. It can do the same for the readers or the writers of
 * read-write locks; see {@link #side}. These calls are rare, so support for them must not make normal locking slower.
 *
 * <p>Asynchronous and thread-safe, like {@link LockBackend}. If a returned {@code CompletionStage} completes
 * exceptionally, the outcome is unknown: the call may have taken effect.
 */
public interface AdminBackend {

    /** Returns the state of a lock, or empty if nobody holds it. If several readers hold it, returns the first. */
    CompletionStage<Optional<LockStatus>> inspect(String name);

    /**
     * Returns one state for each holder of a lock, in the order of their requests. The list has several entries only
     * for the readers of a read-write lock.
     */
    default CompletionStage<List<LockStatus>> holders(String name) {
        return inspect(name).thenApply(status -> status.stream().toList());
    }

    /**
     * Returns the same operations for the readers or the writers of read-write locks. These two groups are the sides of
     * a lock. For example, the operations for readers see only readers as holders, and list only locks that readers
     * hold or wait for. But {@link LockStatus#waiters} counts the waiters of both sides.
     *
     * <p>Empty if the store does not support this. Coordkit calls this method only on the object from
     * {@link LockBackend#admin}.
     */
    default Optional<AdminBackend> side(ReadWriteBackend.Access access) {
        return Optional.empty();
    }

    /**
     * Returns the names of locks that are held or waited for, in any order.
     *
     * @param prefix only names with this prefix are returned; may be empty
     * @param limit the greatest number of names to return
     */
    CompletionStage<List<String>> list(String prefix, int limit);

    /**
     * Returns the holders of some locks, and changes nothing in the store. Together, all pages contain each lock that
     * is held from the first call to the last. The default is for stores that have no cursor: it calls {@link #list}
     * for each page, and so finds at most {@value LockAdmin#MOST_NAMES} locks.
     *
     * @param prefix only locks whose names have this prefix are returned; may be empty
     * @param after {@link LockPage#next} of the previous page; empty for the first page
     * @param limit about how many locks to return
     * @throws IllegalArgumentException if {@code after} is malformed
     */
    default CompletionStage<LockPage> page(String prefix, String after, int limit) {
        return list(prefix, LockAdmin.MOST_NAMES)
                .thenCompose(names -> LockPages.cut(names.stream().sorted().toList(), after, limit, this::holders));
    }

    /**
     * Rejects all later renewals of the given holder. So the holder learns of its loss at the next renewal, or at
     * the next {@link Candidacy#poll}. The store gives the lock to the next client only after the holder has released
     * it, or its TTL or lease has passed.
     *
     * @param reason for the holder
     * @return whether the holder still had the lock
     */
    CompletionStage<Boolean> revoke(LockStatus holder, String reason);

    /**
     * Takes the lock from the given holder at once, and wakes the next waiter.
     *
     * @return whether the holder still had the lock
     */
    CompletionStage<Boolean> delete(LockStatus holder);
}
