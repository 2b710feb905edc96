package io.coordkit.txn.twophase;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the one-phase commits whose callers have got {@code Unknown}. If such a commit has failed, nothing else would
 * store an abort in the log. This class first waits until the database has answered for a while, so that a prompt retry
 * of the gid can still commit. Thread-safe.
 */
final class UnknownOnePhaseOutcomes {
    private static final Logger log = LoggerFactory.getLogger(UnknownOnePhaseOutcomes.class);
    private static final int PROBES_PER_WAIT = 30;

    private final OnePhaseCommit onePhase;
    private final CoordinatorEngine coordinator;
    private final Duration wait;
    private final BackgroundLoop loop;
    private final Map<String, Unknown> byGid = new ConcurrentHashMap<>();

    /** @param since the first answer of the database after its latest failure or run, as a {@link System#nanoTime} */
    private record Unknown(OpenDatabase database, OptionalLong since) {
        Unknown(OpenDatabase database) {
            this(database, OptionalLong.empty());
        }
    }

    /** @param wait how long a database must have answered */
    UnknownOnePhaseOutcomes(OnePhaseCommit onePhase, CoordinatorEngine coordinator, Duration wait) {
        this.onePhase = onePhase;
        this.coordinator = coordinator;
        this.wait = wait;
        this.loop = new BackgroundLoop(
                Threads.ofOpener(),
                "coordkit-2pc-unknown",
                "Unknown outcomes of one-phase commits could not be resolved",
                wait.dividedBy(PROBES_PER_WAIT),
                this::resolveDue);
    }

    void add(String gid, OpenDatabase database) {
        byGid.put(gid, new Unknown(database));
        loop.runWhile(() -> !byGid.isEmpty());
    }

    /** Begins the wait again, because the gid is being retried. */
    void runsAgain(String gid) {
        byGid.computeIfPresent(gid, (same, unknown) -> new Unknown(unknown.database()));
    }

    private void resolveDue() {
        Map<OpenDatabase, Boolean> isUp = new HashMap<>();
        for (var each : Map.copyOf(byGid).entrySet()) {
            String gid = each.getKey();
            Unknown unknown = each.getValue();
            if (!isUp.computeIfAbsent(unknown.database(), database -> answers(database, gid))) {
                byGid.put(gid, new Unknown(unknown.database()));
            } else if (unknown.since().isEmpty()) {
                byGid.put(gid, new Unknown(unknown.database(), OptionalLong.of(System.nanoTime())));
            } else if (System.nanoTime() - unknown.since().getAsLong() >= wait.toNanos() && !loop.isStopped()) {
                TxnStatus outcome = onePhase.resolve(gid, "its database did not report the outcome", coordinator);
                log.info("Transaction {}: its outcome is known now, {}", gid, outcome.state());
                byGid.remove(gid, unknown);
            }
        }
    }

    private boolean answers(OpenDatabase database, String gid) {
        try {
            var unusedOutcome = onePhase.stored(database, gid);
            return true;
        } catch (TxnException e) {
            log.debug("Transaction {}: its outcome is still unknown", gid, e);
            return false;
        }
    }

    void stop() {
        loop.stop();
    }
}
