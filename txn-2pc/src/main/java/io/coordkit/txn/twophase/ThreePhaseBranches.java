package io.coordkit.txn.twophase;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.ThreePhaseRows.State;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A participant's branches in three-phase commits. Like all prepared branches, they ask the transaction log for the
 * outcome. If there is no answer for the maximum wait, and the transaction's deadline has passed, the branch ends
 * without a decision. It commits if a coordinator has told it that all branches have voted yes. Otherwise it rolls
 * back. The participant still asks for the decision afterwards, and stores it together with what the branch did.
 *
 * <p>A decision is stored before the branch is committed or rolled back, and deleted afterwards. So if the process
 * crashes in between, the branch still follows the decision, even if the log cannot be reached any more. Thread-safe.
 */
final class ThreePhaseBranches implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ThreePhaseBranches.class);
    private static final int ANSWERS_AT_ONCE = 2;
    private static final int QUEUE = 100_000;

    private final OpenDatabase database;
    private final ThreePhaseRows rows;
    private final Map<String, InquiryEndpoint> homes;
    private final Duration maxWait;
    private final Scheduler scheduler;
    private final Executor threads;
    /**
     * Threads that store the logs' answers in the database. The threads that deliver the answers may belong to a
     * transaction log, and must not wait for the database.
     */
    private final ThreadPoolExecutor answers = Threads.ofOpener().pool("coordkit-xa-answers", ANSWERS_AT_ONCE, QUEUE);

    private final Duration askEvery;
    private final Throttle.PerKey warnings;
    private final LastContacts contacts;

    /**
     * @param homes the transaction logs that can be asked for outcomes, by name
     * @param maxWait how long a branch waits for an answer before it may commit or roll back by itself
     */
    private ThreePhaseBranches(
            OpenDatabase database,
            ThreePhaseRows rows,
            Map<String, InquiryEndpoint> homes,
            Duration maxWait,
            Scheduler scheduler,
            Executor threads,
            Duration askEvery) {
        this.database = database;
        this.rows = rows;
        this.homes = Map.copyOf(homes);
        this.maxWait = maxWait;
        this.scheduler = scheduler;
        this.threads = threads;
        this.askEvery = askEvery;
        this.warnings = new Throttle.PerKey(scheduler::nanoTime);
        // Without a contact, a branch ends by itself after the maximum wait and its transaction's deadline.
        this.contacts =
                new LastContacts(scheduler::nanoTime, maxWait.multipliedBy(2).plus(TxnProposal.MAX_TIMEOUT));
    }

    /**
     * Creates the table if it does not exist. Starts to ask for the decisions about branches that have committed or
     * rolled back by themselves.
     */
    static ThreePhaseBranches open(
            OpenDatabase database,
            Map<String, InquiryEndpoint> homes,
            Duration maxWait,
            Scheduler scheduler,
            Executor threads,
            Duration askEvery)
            throws SQLException {
        ThreePhaseBranches branches = new ThreePhaseBranches(
                database, ThreePhaseRows.open(database), homes, maxWait, scheduler, threads, askEvery);
        threads.execute(branches::askForDecisions);
        return branches;
    }

    /**
     * Asks a transaction log for {@link InDoubtScan}. If the log does not answer for the maximum wait, this method
     * answers itself, by the rule for branches without a decision.
     */
    CompletionStage<InquiryReply> ask(InquiryEndpoint home, Inquiry inquiry) {
        BranchName name = BranchName.of(inquiry);
        return home.ask(inquiry)
                .handleAsync(
                        (reply, failure) -> reply != null ? answered(name, reply) : unanswered(inquiry, failure),
                        answers);
    }

    private InquiryReply answered(BranchName name, InquiryReply reply) {
        contacts.renew(name);
        Optional<State> known = reply instanceof InquiryReply.Undecided
                ? rows.undecided(name)
                : decide(name, reply instanceof InquiryReply.Confirm);
        // The row may say that the branch has ended by itself, although a crash has left the branch prepared.
        return known.filter(State::isSettled).map(ThreePhaseBranches::own).orElse(reply);
    }

    private InquiryReply unanswered(Inquiry inquiry, @Nullable Throwable failure) {
        BranchName name = BranchName.of(inquiry);
        State state = rows.find(name).orElse(null);
        if (state != null && state.isSettled()) {
            return own(state);
        }
        boolean isWaiting = contacts.since(name).compareTo(maxWait) < 0;
        // The log may be running, if only logs with other names have failed to answer.
        boolean isLogKnown = homes.containsKey(inquiry.origin().home());
        if (state == null || isWaiting || !isLogKnown || !rows.endAlone(inquiry, state, maxWait)) {
            throw failure instanceof CompletionException known ? known : new CompletionException("no answer", failure);
        }
        log.error(
                "{} {} by itself, because {} and no coordinator has answered for {}. Other participants may do the"
                        + " opposite. You need not act yet: another message reports the decision as soon as"
                        + " transaction log '{}' can be reached. {}",
                name,
                state == State.PRE_COMMITTED ? "commits" : "rolls back",
                state == State.PRE_COMMITTED ? "all had voted yes" : "it does not know the other votes",
                LogText.duration(maxWait),
                inquiry.origin().home(),
                Runbook.DIVERGENCE.see());
        contacts.remove(name);
        return own(state.alone());
    }

    private static InquiryReply own(State state) {
        return state.isCommit()
                ? new InquiryReply.Confirm(1)
                : new InquiryReply.Cancel(1, "the decision was to abort, or no log answered");
    }

    /**
     * Records that a branch is about to vote. Returns the answer to the call if the branch's outcome is already
     * certain.
     */
    Optional<BranchReply> begin(BranchCall call) {
        BranchName name = BranchName.of(call);
        State state = rows.begin(name, call.origin());
        contacts.add(name);
        return switch (state) {
            case CAN_COMMIT, PRE_COMMITTED -> Optional.empty();
            case COMMITTED_ALONE, TOLD_COMMIT -> Optional.of(new BranchReply.Done());
            case TOLD_ABORT ->
                Optional.of(new BranchReply.Refused(Code.LATE_TRY, call + " came after the branch was" + " cancelled"));
            case ROLLED_BACK_ALONE -> Optional.of(contradiction(call, state));
        };
    }

    /**
     * Updates the branch's row before the prepare. Returns false if the branch must not be prepared. See
     * {@link ThreePhaseRows#claim}.
     */
    boolean claim(BranchCall call) {
        return rows.claim(BranchName.of(call), call.origin());
    }

    /** Records for a prepared branch that all branches have voted yes. */
    BranchReply preCommit(BranchCall call) {
        BranchName name = BranchName.of(call);
        contacts.add(name);
        if (rows.preCommit(name)) {
            return new BranchReply.Done();
        }
        return switch (rows.find(name).orElse(State.CAN_COMMIT)) {
            case PRE_COMMITTED, COMMITTED_ALONE, TOLD_COMMIT -> {
                database.awaitReplicated();
                yield new BranchReply.Done();
            }
            case CAN_COMMIT, TOLD_ABORT ->
                new BranchReply.Refused(Code.WRONG_STATE, call + " came, but the branch has" + " not voted yes");
            case ROLLED_BACK_ALONE -> contradiction(call, State.ROLLED_BACK_ALONE);
        };
    }

    /**
     * Commits or rolls back a branch as decided. Refuses this if the branch has already done the opposite by itself.
     *
     * @param end commits or rolls back the branch; the decision stays stored until this returns
     */
    BranchReply decided(BranchCall call, boolean commit, Supplier<BranchReply> end) {
        BranchName name = BranchName.of(call);
        Optional<State> state = decide(name, commit);
        Optional<State> alone = state.filter(State::isAlone);
        alone.ifPresent(own -> reportDecision(name, own, commit));
        if (alone.isPresent() && alone.get().isCommit() != commit) {
            return contradiction(call, alone.get());
        }
        BranchReply reply = end.get();
        if (state.isPresent()) {
            ended(name);
        }
        return reply;
    }

    private Optional<State> decide(BranchName name, boolean commit) {
        contacts.remove(name);
        return rows.decide(name, commit);
    }

    /**
     * Deletes the row of a branch that was committed or rolled back as decided. Keeps the row if the branch did so by
     * itself, before it knew the decision.
     */
    void ended(BranchName name) {
        rows.delete(name);
    }

    private static BranchReply contradiction(BranchCall call, State state) {
        return new BranchReply.Refused(
                Code.HEURISTIC,
                "branch " + call.branch() + (state == State.COMMITTED_ALONE ? " had committed" : " had rolled back")
                        + " by itself before, because no coordinator could be reached");
    }

    private void reportDecision(BranchName name, State state, boolean commit) {
        rows.noteDecision(name, commit);
        if ((state == State.COMMITTED_ALONE) == commit) {
            log.info(
                    "{} had {} before it heard the decision, which turned out to be the same",
                    name,
                    commit ? "committed" : "rolled back");
        } else {
            log.error(
                    "{} had {} before it heard the decision, but its transaction is {}: the databases differ."
                            + " {}. Correct the data by hand,"
                            + " then end its entry with 'coordctl txn force'. With the coordinator's settings,"
                            + " this lists the entry: {}",
                    name,
                    state == State.COMMITTED_ALONE ? "committed" : "rolled back",
                    commit ? "committed" : "aborted",
                    Runbook.DIVERGENCE.see(),
                    TxnCommands.LIST_ATTENTION);
        }
    }

    private void askForDecisions() {
        CompletableFuture<?> asked = CompletableFuture.completedFuture(true);
        try {
            asked = CompletableFuture.allOf(rows.withoutDecision().stream()
                    .flatMap(inquiry ->
                            NamedLogs.find(homes, inquiry.origin()).map(home -> askForDecision(home, inquiry)).stream())
                    .toArray(CompletableFuture<?>[]::new));
            deleteFinished();
            contacts.removeOld();
        } catch (RuntimeException e) { // drivers may throw any kind
            if (warnings.tryPass("decisions")) {
                log.warn(
                        "Database '{}' could not list the branches that ended by themselves, so their decisions are"
                                + " not asked for. Retrying every {}. Cause: {}",
                        database.name(),
                        LogText.duration(askEvery),
                        e.getMessage());
            }
        } finally {
            var _ = asked.whenComplete(
                    (all, failure) -> scheduler.schedule(askEvery, () -> threads.execute(this::askForDecisions)));
        }
    }

    /**
     * Deletes rows of branches that ended as decided. Such rows remain if the process crashes before it deletes them.
     */
    private void deleteFinished() {
        deleteUnlessPrepared(rows.decided(), rows::delete);
    }

    private void deleteUnlessPrepared(List<BranchName> names, Consumer<BranchName> delete) {
        if (!names.isEmpty()) {
            Set<BranchName> prepared =
                    database.inDoubt().stream().map(BranchName::of).collect(Collectors.toUnmodifiableSet());
            names.stream().filter(name -> !prepared.contains(name)).forEach(delete);
        }
    }

    /**
     * Asks the transaction log for the decision about a branch that has committed or rolled back by itself. The result
     * completes when the decision is stored, or when the log has not answered.
     */
    private CompletableFuture<BranchName> askForDecision(InquiryEndpoint home, Inquiry inquiry) {
        BranchName name = BranchName.of(inquiry);
        return home.ask(inquiry)
                .toCompletableFuture()
                .handleAsync((reply, failure) -> noteDecision(name, reply, failure), answers);
    }

    private BranchName noteDecision(BranchName name, @Nullable InquiryReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            log.debug("{} has ended by itself, and its log did not tell the decision yet", name, failure);
        } else if (!(reply instanceof InquiryReply.Undecided)) {
            rows.find(name).ifPresent(state -> reportDecision(name, state, reply instanceof InquiryReply.Confirm));
        }
        return name;
    }

    /** The branches that have committed or rolled back by themselves, the latest first. */
    List<LoneEnding> alone(int limit) {
        return rows.alone(limit);
    }

    /** Returns the purge of rows that are older than the retention. Only failures leave such rows. */
    Purge purge(Duration retention) {
        return new Purge("Old rows of three-phase commits", System::nanoTime, () -> {
            deleteUnlessPrepared(rows.unchangedSince(retention), name -> rows.deleteUnchangedSince(name, retention));
            return rows.purge(retention);
        });
    }

    /** Ignores later answers of the transaction logs. */
    @Override
    public void close() {
        answers.shutdown();
    }
}
