package io.coordkit.zookeeper.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the session timeout that ZooKeeper has granted with the TTL of locks. */
public final class SessionTimeouts {
    private SessionTimeouts() {}

    /** How long a session certainly lasts after a confirmed call. An idle client is silent for the other third. */
    public static Duration reliable(Duration timeout) {
        return timeout.multipliedBy(2).dividedBy(3);
    }

    /**
     * Returns an error message if the session timeout is too short for locks with this TTL, and null if it is long
     * enough. A lock must stay valid for at least half the TTL, because it is renewed every third of the TTL.
     */
    public static @Nullable String refusal(Duration timeout, Duration ttl) {
        return reliable(timeout).multipliedBy(2).compareTo(ttl) < 0
                ? "ZooKeeper grants a session timeout of " + timeout + ", which is too short for a lock TTL of " + ttl
                        + ". It must be at least three quarters of the TTL. Raise the client's session timeout and the"
                        + " servers' maxSessionTimeout, or shorten the TTL"
                : null;
    }

    /** Rejects a session timeout that is too short, and warns if it is more than twice the TTL. */
    public static void require(Duration timeout, Duration ttl, Consumer<String> warnings) {
        String refusal = refusal(timeout, ttl);
        if (refusal != null) {
            throw new ConfigurationException(refusal);
        }
        if (timeout.compareTo(ttl.multipliedBy(2)) > 0) {
            warnings.accept("ZooKeeper grants a session timeout of " + LogText.duration(timeout)
                    + ". If a process dies, its locks stay"
                    + " blocked that long, although their TTL is " + LogText.duration(ttl)
                    + ". Shorten the client's session timeout or"
                    + " the servers' minSessionTimeout");
        }
    }
}
