package io.coordkit.txn.twophase;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.InDoubt;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans a database for prepared branches at regular intervals, and completes those in doubt. A branch is in doubt if
 * two scans in a row have found it. The transaction log is then asked for the outcome, and the branch is committed or
 * rolled back. If the transaction is undecided and cannot commit any more, the log aborts it. If it can still commit,
 * the branch stays prepared.
 *
 * <p>A scan fails if the server is read-only, because it may be the old primary after a switchover. The database then
 * replaces its connections.
 *
 * <p>A server also lists prepared branches of other applications and other transaction logs. They are never committed
 * or rolled back here. If such a branch is still prepared long after its deadline, and its log has the same name as
 * ours, that log may be lost. A warning then reports the branch.
 */
final class InDoubtScan {
    private static final Logger log = LoggerFactory.getLogger(InDoubtScan.class);
    /** If a branch is still prepared so long after its deadline, no running process completes it. */
    private static final Duration OVERDUE = Duration.ofMinutes(5);

    private static final int SETTLED_AT_ONCE = 2;

    private final OpenDatabase database;
    private final InDoubtPolicy policy;
    private final Scheduler scheduler;
    private final BackgroundLoop loop;
    private final Duration pause;
    private final Throttle.PerKey warnings;
    /**
     * The threads that commit and roll back branches after a log has answered. Scans have other threads, because a
     * database may take long for each branch.
     */
    private final Executor settling;
    /** Branches for which a question to the transaction log, or the commit or rollback after it, is under way. */
    private final Set<BranchXid> asked = ConcurrentHashMap.newKeySet();
    /** For each branch, why the last attempt to complete it has failed. */
    private final ConcurrentMap<BranchXid, String> failures = new ConcurrentHashMap<>();
    /**
     * The prepared branches that the last scan has found, each with the scheduler's time at which a scan first found
     * it.
     */
    private volatile Map<BranchXid, Long> found = Map.of();
    /** The branches that were in {@link #failures} at the previous scan. Only lasting failures cause a warning. */
    private Set<BranchXid> failing = Set.of();
    /** Overdue branches that do not belong to this process, and for which there was a warning. */
    private Set<BranchXid> overdue = Set.of();
    /**
     * Branches that this process has prepared and not completed, but that the previous scan did not find in the
     * database. If the next scan does not find them either, another process has completed them.
     */
    private Set<BranchXid> missed = Set.of();

    /** Why the last scan has failed; null if it has not. */
    private volatile @Nullable CoordException failed;

    InDoubtScan(OpenDatabase database, InDoubtPolicy policy, Scheduler scheduler, Duration pause) {
        this.database = database;
        this.policy = policy;
        this.scheduler = scheduler;
        this.loop = new BackgroundLoop(
                Threads.ofOpener(),
                "coordkit-xa-scan-" + database.name(),
                "Database '" + database.name() + "' could not be scanned for branches in doubt",
                pause,
                this::scan);
        this.pause = pause;
        this.warnings = new Throttle.PerKey(scheduler::nanoTime);
        this.settling = Threads.ofOpener().chores("coordkit-xa-in-doubt-" + database.name(), SETTLED_AT_ONCE);
    }

    /** Starts the first scan at once. */
    void start() {
        loop.start();
    }

    void stop() {
        loop.stop();
    }

    private void scan() {
        try {
            database.register(); // the database may have been unavailable since the start
            Set<BranchXid> heldBefore = database.heldPrepared();
            Map<BranchXid, Long> last = found;
            Map<BranchXid, Long> now = new HashMap<>();
            List<BranchXid> listed = database.inDoubt();
            warnOfOverdue(listed);
            listed.stream()
                    .filter(database::isOurs)
                    .forEach(xid -> now.put(xid, last.getOrDefault(xid, scheduler.nanoTime())));
            found = Map.copyOf(now);
            failed = null;
            releaseEnded(heldBefore, now.keySet());
            failures.keySet().retainAll(now.keySet());
            warnOfFailures();
            // A branch that is found for the first time may just be waiting for its transaction's decision.
            now.keySet().stream()
                    .filter(xid -> last.containsKey(xid) && policy.asksAbout(xid))
                    .forEach(this::resolve);
        } catch (RuntimeException e) { // drivers may throw any kind, and the next scan must still run
            failed =
                    new TxnException("The last scan of database '" + database.name() + "' has failed: " + reason(e), e);
            if (warnings.tryPass("scan")) {
                log.warn(
                        "Branches in doubt in database '{}' keep their locks, because a scan for them has failed: {}."
                                + " Retrying every {}",
                        database.name(),
                        e.getMessage(),
                        LogText.duration(pause));
            }
        }
    }

    /**
     * Warns once about each overdue branch that does not belong to this process. A server lists the prepared branches
     * of all its databases, so the branch may be in another database.
     */
    private void warnOfOverdue(List<BranchXid> listed) {
        Instant longAgo = Instant.now().minus(OVERDUE);
        Set<BranchXid> now = listed.stream()
                .filter(xid ->
                        !database.isOurs(xid) && policy.logs().keySet().stream().anyMatch(xid::isDecidedBy))
                .filter(xid -> xid.deadline().isBefore(longAgo))
                .collect(Collectors.toUnmodifiableSet());
        now.stream()
                .filter(xid -> !overdue.contains(xid))
                .forEach(xid -> log.warn(
                        "{} is prepared on the server of database '{}' and keeps its locks, although its deadline was"
                                + " {}. This process cannot end it, because it belongs to another participant, or to"
                                + " another log with the same name '{}'. Start the coordinators and participants that"
                                + " use that log. {}",
                        xid,
                        database.name(),
                        xid.deadline(),
                        xid.home(),
                        Runbook.PREPARED_BRANCH.see()));
        overdue = now;
    }

    /**
     * For each transaction log, warns about the oldest branch that could not be completed after two scans. One failure
     * is normal, because another connection may still hold the branch. That connection is ended at the second attempt.
     */
    private void warnOfFailures() {
        Map<BranchXid, String> reasons = Map.copyOf(failures);
        Map<String, List<BranchXid>> lasting =
                reasons.keySet().stream().filter(failing::contains).collect(Collectors.groupingBy(policy::log));
        failing = reasons.keySet();
        lasting.forEach((name, xids) -> {
            BranchXid oldest = Collections.max(xids, Comparator.comparing(this::age));
            if (warnings.tryPass("log " + name)) {
                log.warn(
                        "{} has been in doubt in database '{}' for {} and keeps its locks{}: {}. Retrying every {}."
                                + " {}. To list all branches in doubt, run: {}",
                        oldest,
                        database.name(),
                        LogText.duration(Duration.ofSeconds(age(oldest).toSeconds())),
                        xids.size() == 1 ? "" : ", like " + (xids.size() - 1) + " more branches of the same log",
                        reasons.get(oldest),
                        LogText.duration(pause),
                        Runbook.PREPARED_BRANCH.see(),
                        TxnCommands.IN_DOUBT);
            }
        });
    }

    /**
     * Closes this process's connections for branches that another process has committed or rolled back. This is certain
     * if two scans in a row have not found the branch.
     */
    private void releaseEnded(Set<BranchXid> held, Set<BranchXid> listed) {
        Set<BranchXid> now = new HashSet<>(held);
        now.removeAll(listed);
        now.stream().filter(missed::contains).forEach(xid -> {
            log.info("{} was ended in database '{}' by another process; closing its connection", xid, database.name());
            database.discard(xid);
        });
        missed = Set.copyOf(now);
    }

    /** The prepared branches that the last scan has found, the oldest first. */
    List<InDoubt> waiting() {
        return found.keySet().stream()
                .map(this::waiting)
                .sorted(Comparator.comparing(InDoubt::age).reversed())
                .toList();
    }

    String databaseName() {
        return database.name();
    }

    /** Why the last scan has failed; empty if it has not. */
    Optional<CoordException> failure() {
        return Optional.ofNullable(failed);
    }

    private InDoubt waiting(BranchXid xid) {
        return new InDoubt(
                database.name(),
                xid.gid(),
                policy.branchId(xid),
                xid.coordinator().toString(),
                xid.deadline(),
                age(xid));
    }

    private Duration age(BranchXid xid) {
        long now = scheduler.nanoTime();
        return Duration.ofNanos(now - found.getOrDefault(xid, now));
    }

    private void resolve(BranchXid xid) {
        String name = policy.log(xid);
        TxnOrigin origin = new TxnOrigin(name, xid.coordinator().toString(), 1, xid.deadline());
        InquiryEndpoint inquiries = policy.endpoint(origin).orElse(null);
        if (inquiries == null) { // an earlier start of the participant could ask more logs
            failures.put(
                    xid,
                    "log '" + name + "' decides about it, but this participant can only ask "
                            + policy.logs().keySet() + ". Name that log in the participant's asks(...), too");
        } else {
            ask(xid, origin, inquiries);
        }
    }

    /** Does not wait for the answer, so that a log that does not answer cannot delay the branches of other logs. */
    private void ask(BranchXid xid, TxnOrigin origin, InquiryEndpoint inquiries) {
        // Needs no hash: the guard row of a prepared branch keeps every other request from being prepared.
        Inquiry inquiry = new Inquiry(xid.gid(), policy.branchId(xid), origin).about(policy.sentName(xid), "");
        if (asked.add(xid)) {
            var _ = inquiries
                    .ask(inquiry)
                    .whenCompleteAsync((reply, failure) -> settle(xid, origin.home(), reply, failure), settling);
        }
    }

    private void settle(BranchXid xid, String name, @Nullable InquiryReply reply, @Nullable Throwable failure) {
        try {
            if (reply == null) {
                failures.put(
                        xid,
                        "log '" + name + "' decides about it, but did not answer (" + reason(failure)
                                + "). Make sure that a coordinator on that log can be reached from here");
                return;
            }
            if (!(reply instanceof InquiryReply.Undecided)) {
                policy.end(xid, reply instanceof InquiryReply.Confirm);
            }
            failures.remove(xid);
        } catch (RuntimeException e) { // drivers may throw any kind, and the other branches must still be completed
            failures.put(xid, String.valueOf(e.getMessage()));
        } finally {
            asked.remove(xid);
        }
    }

    private static String reason(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Causes.unwrap(failure);
        return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
    }
}
