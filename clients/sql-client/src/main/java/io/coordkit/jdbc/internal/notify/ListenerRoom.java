package io.coordkit.jdbc.internal.notify;

import io.coordkit.jdbc.internal.ConnectionBorrower;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.pool.PoolAccount;
import io.coordkit.jdbc.internal.pool.ReservedConnections;
import io.coordkit.jdbc.internal.source.OwnSource;
import java.util.Optional;

/**
 * Whether a pool can do without a connection that only listens for {@link Hints}. All listeners and reserved
 * connections of the pool count together, within {@link ReservedConnections#mostOf}. A pool that hides its load has no
 * room, because the listener could not tell when to give its connection back. Thread-safe.
 */
final class ListenerRoom {
    private final Optional<PoolAccount> account;

    ListenerRoom(ConnectionBorrower connections) {
        Optional<PoolAccount> known = connections.source() instanceof OwnSource own
                ? KnownPool.of(own, 0).map(PoolAccount::of)
                : connections.account();
        this.account = known.filter(each -> each.pool().showsLoad());
    }

    /** Whether the pool has room while it is idle. */
    boolean exists() {
        return account.filter(each -> each.kept() < ReservedConnections.mostOf(each.size()))
                .isPresent();
    }

    boolean isPoolClosed() {
        return account.filter(each -> each.pool().isClosed()).isPresent();
    }

    /** Whether the pool has a free connection now, also after this many further listeners have taken theirs. */
    boolean isLeftAfter(int further) {
        return account.filter(each ->
                        each.kept() + each.listeners().get() + further <= ReservedConnections.mostOf(each.size())
                                && each.pool().inUse() + further < each.size())
                .isPresent();
    }

    void taken() {
        account.ifPresent(each -> each.listeners().incrementAndGet());
    }

    void givenBack() {
        account.ifPresent(each -> each.listeners().decrementAndGet());
    }
}
