package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.health.HealthSource;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.PlainLogAccess;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets operators list, retry and end transactions. Uses the transaction log, and the progress of the second phases that
 * run on this coordinator. Thread-safe.
 */
final class CoordinatorAdmin implements TxnAdmin, TxnOperatorView.Source, BranchAdmins, HealthSource {
    private static final Logger log = LoggerFactory.getLogger(CoordinatorAdmin.class);
    private static final Set<TxnState> UNFINISHED = EnumSet.of(TxnState.COMMITTING, TxnState.ABORTING);

    private final CoordinatorRuntime runtime;
    private final SecondPhases phases;
    private final TransactionRecovery recovery;

    CoordinatorAdmin(CoordinatorRuntime runtime, SecondPhases phases, TransactionRecovery recovery) {
        this.runtime = runtime;
        this.phases = phases;
        this.recovery = recovery;
    }

    @Override
    public TxnOperatorView operatorView() {
        return new TxnOperatorView(
                new CoordinatorAccess(PlainLogAccess.of(runtime.log()), runtime.threads()), List.of(phases), null);
    }

    @Override
    public List<BranchAdmin> branchAdmins() {
        return BranchAdmins.of(runtime.participants().values());
    }

    @Override
    public List<String> problems() {
        return runtime.membership().problem().stream().toList();
    }

    @Override
    public boolean recoversWithStore() {
        return !runtime.membership().isReplaced();
    }

    private <T> T ask(Supplier<T> question) {
        return runtime.threads().askLog(question);
    }

    @Override
    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        return ask(() -> runtime.log().list(states, minAge, limit));
    }

    @Override
    public List<TxnStatus> needingAttention(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be 1 or greater, was " + limit);
        }
        return list(UNFINISHED, Duration.ZERO, Integer.MAX_VALUE).stream()
                .filter(TxnStatus::needsAttention)
                .limit(limit)
                .toList();
    }

    @Override
    public Optional<TxnDetails> show(String gid) {
        TxnNames.gid(gid);
        return ask(() -> runtime.log().find(gid).map(transaction -> details(transaction, status(gid))));
    }

    private TxnStatus status(String gid) {
        return runtime.log()
                .status(gid)
                .orElseThrow(
                        () -> new TxnException("Transaction '" + gid + "' was deleted from the log meanwhile", null));
    }

    private TxnDetails details(TxnRecord transaction, TxnStatus status) {
        List<TxnDetails.Branch> branches = phases.progress(transaction).stream()
                .map(BranchProgress::details)
                .toList();
        return new TxnDetails(status, transaction.epoch(), transaction.coordinator(), branches);
    }

    @Override
    public boolean retry(String gid) {
        TxnNames.gid(gid);
        return ask(() -> recovery.retry(gid));
    }

    @Override
    public TxnStatus force(String gid, boolean commit, String reason) {
        TxnNames.gid(gid);
        TxnAdmin.requireReason(reason);
        return ask(() -> forced(gid, commit, reason));
    }

    private TxnStatus forced(String gid, boolean commit, String reason) {
        if (commit && runtime.log().status(gid).isEmpty()) {
            throw new IllegalStateException("Transaction '" + gid
                    + "' is not decided, so its branches are unknown here. It can only be aborted");
        }
        TxnRecord entry = runtime.log()
                .decide(
                        new TxnProposal(
                                gid,
                                Decision.abort("forced: " + reason),
                                runtime.deadline(TxnProposal.MAX_TIMEOUT),
                                runtime.membership().coordinator(),
                                List.of()),
                        TxnFacts.NONE.abortedBy(AbortCode.FORCED, ""));
        if (entry.state().isCommit() != commit) {
            throw new IllegalStateException(
                    "Transaction '" + gid + "' is decided, " + entry.decision() + ". A decision cannot be changed");
        }
        if (!entry.state().isFinished()) {
            List<BranchProgress> waiting = phases.progress(entry).stream()
                    .filter(branch -> !branch.acknowledged())
                    .toList();
            String stopped = OpenBranch.stopAll(rowsOf(entry, waiting), commit, reason);
            String open = waiting.stream().map(BranchProgress::toString).collect(Collectors.joining("; "));
            log.warn(
                    "Transaction {}: ended by hand, {}; open: {}{}",
                    gid,
                    LogText.line(reason),
                    LogText.line(open),
                    stopped);
            runtime.log().finishByHand(gid, StuckNote.ENDED_BY_HAND + reason + "; open: " + open);
            phases.stop(gid);
        }
        return status(gid);
    }

    /** Only the participants of this process can be seen. */
    private List<OpenBranch> rowsOf(TxnRecord entry, List<BranchProgress> waiting) {
        return waiting.stream()
                .map(BranchProgress::details)
                .flatMap(
                        branch -> OpenBranch.find(
                                this::branchAdmins, entry.gid(), branch.id(), branch.participant(), runtime.identity())
                                .stream())
                .toList();
    }
}
