package io.coordkit.txn.twophase.internal.database;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import io.coordkit.txn.core.internal.LogLocation;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether one connection to MySQL or MariaDB is in the log's own database. Cloned servers can share every name and ID. So
 * the server counts as the same only if the log's own connection has seen this session's named lock. That proof holds
 * until the log moves. Thread-safe.
 */
final class LogProximity {
    private static final Logger log = LoggerFactory.getLogger(LogProximity.class);

    private final String schema;
    private final String ownLock;
    private volatile @Nullable Proof proof;

    private record Proof(LogLocation location, boolean isSameServer) {}

    /** @param ownLock a named lock with a random name, which the session holds */
    LogProximity(String schema, String ownLock) {
        this.schema = schema;
        this.ownLock = ownLock;
    }

    /** Empty if the log has not answered. */
    Optional<Boolean> isInDatabaseOf(LocatedLog located, Duration timeLeft) {
        if (!schema.equalsIgnoreCase(located.location().schema())) {
            return Optional.of(false);
        }
        return isOnServerOf(located, timeLeft);
    }

    /** Empty if the log has not answered. */
    Optional<Boolean> isOnServerOf(LocatedLog located, Duration timeLeft) {
        Proof known = proof;
        if (known == null || !known.location().equals(located.location())) {
            try {
                known = new Proof(located.location(), located.seesNamedLock(ownLock, timeLeft.dividedBy(4)));
            } catch (TxnException e) {
                log.debug("The log has not said whether it is on this branch's server", e);
                return Optional.empty();
            }
            proof = known;
        }
        return Optional.of(known.isSameServer());
    }
}
