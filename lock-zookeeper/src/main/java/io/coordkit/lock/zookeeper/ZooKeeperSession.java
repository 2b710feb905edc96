package io.coordkit.lock.zookeeper;

import io.coordkit.zookeeper.internal.SessionTimeouts;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * The session of a Curator client. This class calculates for how long a lock in this session is certainly held.
 *
 * <p>ZooKeeper's leader ends a session when it has not heard from the client for the whole session timeout. An idle
 * client sends a message only every third of the timeout, and its server forwards it to the leader every half tick.
 * When the leader confirms a call, the last such message may be that old, and the next one may never arrive. So only
 * two thirds of the session timeout are certain, counted from the moment when the confirmed call was sent.
 *
 * <p>Curator's own events are not used for this, because they come up to 1.67 session timeouts late. Thread-safe.
 */
final class ZooKeeperSession {
    /** Below a second, so that callers whose wait ends after a longer time learn whether the leader still answers. */
    private static final Duration RECENT = Duration.ofMillis(500);

    private final CuratorFramework curator;

    ZooKeeperSession(CuratorFramework curator) {
        this.curator = curator;
    }

    /**
     * The ID of the current session, or 0 if there is none. On Curator's event thread, this is the session of the
     * latest answer.
     */
    long id() {
        try {
            return curator.getZookeeperClient().getZooKeeper().getSessionId();
        } catch (Exception e) { // Curator declares Exception; there is no session now
            return 0;
        }
    }

    /** The session timeout on which client and server have agreed. */
    Duration timeout() {
        return Duration.ofMillis(curator.getZookeeperClient().getLastNegotiatedSessionTimeoutMs());
    }

    /**
     * Returns for how long a lock is certainly held after a confirmed call, counted from the moment when that call was
     * sent.
     */
    Duration validFor(Duration ttl) {
        return validFor(ttl, Duration.ZERO);
    }

    /** The same, but counted from a moment that is later by {@code age}. */
    Duration validFor(Duration ttl, Duration age) {
        Duration certain = reliable().minus(age);
        return certain.compareTo(ttl) < 0 ? certain : ttl;
    }

    /**
     * Whether a confirmed call that was sent this long ago is enough to grant a lock now. The lock is then valid for
     * little less time than after another confirmation.
     */
    boolean isRecent(Duration age) {
        return age.compareTo(RECENT) < 0 && age.multipliedBy(10).compareTo(reliable()) < 0;
    }

    private Duration reliable() {
        return SessionTimeouts.reliable(timeout());
    }

    /** Returns an error message if the session timeout is too short for locks with this TTL, and otherwise null. */
    @Nullable
    String refusal(Duration ttl) {
        return SessionTimeouts.refusal(timeout(), ttl);
    }
}
