package io.coordkit.lock;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The leader of an election, as the store reports it; see {@link LeaderElection#leaderOf}. Immutable. */
public final class LeaderStatus {
    private final LockStatus lock;
    private final @Nullable String address;

    LeaderStatus(LockStatus lock, @Nullable String address) {
        this.lock = lock;
        this.address = address;
    }

    /**
     * Returns the address that the leader has passed to {@link LeaderElection#join}. Empty if it is unknown: the leader
     * has none, or its term is just beginning or ending.
     */
    public Optional<String> address() {
        return Optional.ofNullable(address);
    }

    /** Returns the state of the lock that the leader holds. It names the leader's host and process. */
    public LockStatus lock() {
        return lock;
    }

    @Override
    public String toString() {
        return "LeaderStatus[" + lock.holder() + (address == null ? "]" : ", " + address + "]");
    }
}
