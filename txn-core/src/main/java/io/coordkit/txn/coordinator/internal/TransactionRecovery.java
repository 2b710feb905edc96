package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over decided transactions from coordinators that have no lease any more, and deletes old transactions from the
 * log. Thread-safe.
 */
final class TransactionRecovery {
    private static final Logger log = LoggerFactory.getLogger(TransactionRecovery.class);
    private static final int CLAIMED_AT_ONCE = 100;
    private static final int CHECKED_AT_ONCE = 20;
    /**
     * How long after a lost connection a request to the transaction log may still take effect. TCP may send the request
     * again when the network is repaired, up to about two minutes later.
     */
    private static final Duration LATE_EFFECT = Duration.ofMinutes(5);

    private final CoordinatorRuntime runtime;
    private final SecondPhases phases;
    private final Purge purge;
    private final UnclaimedTransactions unclaimed;

    /**
     * The time until which a claim without an answer may still take effect, as a time of
     * {@link CoordinatorRuntime#nanoTime}.
     */
    private volatile long lateClaimsUntil;

    /** The gid after which {@link #stopEndedByHand} continues. */
    private volatile String lastChecked = "";

    TransactionRecovery(CoordinatorRuntime runtime, SecondPhases phases) {
        this.runtime = runtime;
        this.phases = phases;
        this.unclaimed = new UnclaimedTransactions(runtime);
        this.purge = new Purge(
                "Finished transactions",
                runtime::nanoTime,
                () -> runtime.log().purge(runtime.retention(), Purge.BATCH));
        this.lateClaimsUntil = runtime.nanoTime();
    }

    /**
     * Claims (takes over) the unfinished transactions of coordinators that have no lease any more. Claims some at a
     * time, and continues each of them at once.
     *
     * @param ask runs a request to the transaction log. On one of the log's threads it runs the request directly,
     *     otherwise it passes the request to such a thread
     */
    void claim(boolean atStart, Function<Supplier<List<TxnRecord>>, List<TxnRecord>> ask) {
        resumeLateClaims();
        boolean first = atStart;
        List<TxnRecord> claimed;
        do {
            claimed = claiming(() -> ask.apply(() ->
                    runtime.log().claim(runtime.membership().coordinator(), unclaimed::isWanted, CLAIMED_AT_ONCE)));
            if (first || !claimed.isEmpty()) {
                report(claimed);
            }
            first = false;
            claimed.forEach(phases::resume);
        } while (!claimed.isEmpty()); // a short list may mean that another coordinator has claimed the others
        unclaimed.searchEnded();
    }

    private void report(List<TxnRecord> claimed) {
        long committing =
                claimed.stream().filter(each -> each.state().isCommit()).count();
        log.info(
                "Coordinator '{}' claimed {} unfinished transactions ({} committing, {} aborting)",
                runtime.membership().coordinator(),
                claimed.size(),
                committing,
                claimed.size() - committing);
        runtime.observer().on(new CoordEvent.TxnRecovered(claimed.size()));
    }

    /** Warns if transactions from before this start need an operator. Call this on a thread for the transaction log. */
    void warnOfAttention() {
        try {
            List<TxnStatus> waiting = runtime.log().unfinished(Integer.MAX_VALUE).stream()
                    .filter(TxnStatus::needsAttention)
                    .toList();
            if (!waiting.isEmpty()) {
                log.warn(
                        "Transactions in the log that need attention: {}. The oldest is '{}', decided at {}. {}."
                                + " '{}' lists them with what is wrong. Repair that, then retry each one. For the"
                                + " oldest, run: {}",
                        waiting.size(),
                        waiting.get(0).gid(),
                        waiting.get(0).decided(),
                        Runbook.TRANSACTION.see(),
                        TxnCommands.LIST_ATTENTION,
                        TxnCommands.retry(waiting.get(0).gid()));
            }
        } catch (RuntimeException e) { // the start continues even if this check fails
            log.warn(
                    "Whether transactions need attention is unknown, because the log did not answer. {}",
                    Runbook.FAILING_COORDINATOR.see(),
                    e);
        }
    }

    /**
     * Continues a transaction that needs attention. Call this on a thread for the transaction log.
     *
     * @return false if the transaction needs no attention
     */
    boolean retry(String gid) {
        if (readable(gid).filter(unclaimed::lacksParticipantOf).isPresent()) {
            return runtime.log().retry(gid, LogAccess.NOBODY).isPresent(); // another coordinator claims it
        }
        Optional<TxnRecord> claimed =
                claiming(() -> runtime.log().retry(gid, runtime.membership().coordinator()));
        claimed.ifPresent(phases::resume);
        return claimed.isPresent();
    }

    /**
     * Runs a claim, by which this coordinator takes over transactions. If the log does not answer, the claim may still
     * take effect, now or later. The transactions then belong to this coordinator, and no other one takes them over
     * while this one lives. So {@link #resumeLateClaims} looks for them.
     */
    private <T> T claiming(Supplier<T> claim) {
        try {
            return claim.get();
        } catch (TxnException e) {
            lateClaimsUntil = runtime.nanoTime() + LATE_EFFECT.toNanos();
            throw e;
        }
    }

    /**
     * Continues transactions that this coordinator has claimed although the log's answer was lost. Does nothing if no
     * claim has failed recently.
     */
    private void resumeLateClaims() {
        if (runtime.nanoTime() - lateClaimsUntil >= 0) {
            return;
        }
        claiming(() -> runtime.log().unfinished(Integer.MAX_VALUE)).stream()
                .filter(status -> !status.needsAttention())
                .flatMap(status -> claiming(() -> readable(status.gid())).stream())
                .filter(entry -> wasClaimed(entry)
                        && entry.coordinator().equals(runtime.membership().coordinator())
                        && !phases.isRunning(entry))
                .forEach(entry -> {
                    log.info("Transaction {}: claimed earlier, but the reply was lost; resuming it", entry.gid());
                    phases.resume(entry);
                });
    }

    /**
     * Reads the transaction's entry in the log. Returns empty if only a newer version of Coordkit can read it, so that
     * the other transactions can continue.
     */
    private Optional<TxnRecord> readable(String gid) {
        try {
            return runtime.log().find(gid);
        } catch (UnreadableEntryException e) {
            log.warn(
                    "Transaction {}: it stays unfinished until a version that can read it starts: {}",
                    gid,
                    e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Whether the transaction was claimed and is unfinished. Returns false for transactions that this coordinator has
     * decided itself, because their second phase starts without a claim.
     */
    private static boolean wasClaimed(TxnRecord entry) {
        return entry.epoch() > 1 && !entry.state().isFinished();
    }

    /**
     * Stops the calls for transactions that an operator has ended in another process. Reads only a few of the failing
     * transactions, so that a dead participant does not load the log. The next call continues with others. Call this on
     * a thread for the transaction log.
     */
    void stopEndedByHand() {
        String after = lastChecked;
        List<String> gids = phases.failing()
                .filter(gid -> gid.compareTo(after) > 0)
                .sorted()
                .limit(CHECKED_AT_ONCE)
                .toList();
        lastChecked = gids.size() < CHECKED_AT_ONCE ? "" : gids.get(CHECKED_AT_ONCE - 1);
        for (String gid : gids) {
            runtime.log()
                    .status(gid)
                    .filter(status ->
                            status.state().isFinished() && !status.note().isEmpty())
                    .ifPresent(status -> {
                        phases.stop(gid);
                        log.info(
                                "Transaction {}: no more calls, because it has ended: {}",
                                gid,
                                LogText.line(status.note()));
                    });
        }
    }

    /** Records that a transaction has begun. The purge keeps up with their number. */
    void began() {
        purge.added(1);
    }

    /**
     * Deletes some transactions from the log that were finished long ago. Stops long before the next renewal, so that
     * the next claim need not wait. The next call continues. Call this on a thread for the transaction log.
     */
    void purge() {
        purge.runUnlessIdle(runtime.membership().renewalInterval());
    }
}
