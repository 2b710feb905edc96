package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.InquiryAnswers;
import io.coordkit.txn.core.internal.sql.LogOfCaller;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs transactions of every kind. Asks the branches for their votes, decides, and carries out the decision.
 * The documentation of {@code TccCoordinator} and {@code TwoPhaseCoordinator} says what is promised. Created by a
 * {@code CoordinatorBuilder}. Thread-safe.
 */
public final class CoordinatorEngine implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CoordinatorEngine.class);

    private final CoordinatorRuntime runtime;
    private final TransactionRunner transactions;
    private final Optional<LogLocator> locator;
    private final Optional<Duration> awaitPhase2;

    /** @param awaitPhase2 the wait of all callers that choose none */
    public CoordinatorEngine(CoordinatorRuntime runtime, Optional<Duration> awaitPhase2) {
        this.awaitPhase2 = awaitPhase2;
        this.runtime = runtime;
        this.transactions = new TransactionRunner(runtime);
        this.locator = runtime.log().access() instanceof SqlLogAccess tables
                ? Optional.of(new LogLocator(tables, runtime))
                : Optional.empty();
    }

    /** Takes over the unfinished transactions of coordinators that have no lease any more. */
    public void recover() {
        transactions.recover();
    }

    /** The names of the registered participants. */
    public Set<String> participants() {
        return runtime.participants().keySet();
    }

    /** How long a transaction stays in the log after its decision, if it is finished. */
    public Duration retention() {
        return runtime.retention();
    }

    /** The name of the transaction log. */
    public String home() {
        return runtime.home();
    }

    /** The name of this coordinator in its transaction log: its own name, a slash, and the number of this start. */
    public String name() {
        return runtime.membership().coordinator();
    }

    /** Returns the options of a new transaction, after this coordinator's settings. */
    public TxnTerms configured(TxnTerms defaults) {
        return awaitPhase2.map(defaults::withPhase2Timeout).orElse(defaults);
    }

    /** Empty if no participant has that name. */
    public Optional<BranchEndpoint> endpoint(String participant) {
        return Optional.ofNullable(runtime.participants().get(participant));
    }

    /** How long a call waits for a participant's answer. */
    public Duration callTimeout() {
        return runtime.callTimeout();
    }

    /**
     * Checks that new transactions are accepted. This is useful before lengthy work that precedes a transaction.
     *
     * @throws IllegalStateException if another coordinator was started later under the same name
     * @throws io.coordkit.txn.LogUnavailableException if the transaction log has not answered for the length of the
     *     lease
     */
    public void requireReady() {
        transactions.requireReady();
    }

    /**
     * Begins a transaction. Its timeout counts from now.
     *
     * @throws IllegalStateException if another coordinator was started later under the same name
     * @throws io.coordkit.txn.LogUnavailableException if the transaction log has not answered for the length of the
     *     lease
     */
    public TxnStart start(TxnTerms terms) {
        return transactions.start(terms);
    }

    /** As {@link #start}, for a transaction that may never need the log. Call {@link #requireReady} before any vote. */
    public TxnStart startWithoutLog(TxnTerms terms) {
        return new TxnStart(terms, runtime.nanoTime(), runtime.deadline(terms.timeout()));
    }

    /**
     * Accepts a transaction whose branches are complete. If this method throws, the run has not begun, and no branch is
     * called.
     *
     * @throws IllegalStateException if the coordinator is closed or replaced
     * @throws IllegalArgumentException if the decision would be too large for the log
     */
    public <T> BegunRun<T> begin(String gid, TxnStart start, List<TxnBranch> branches, DecisionWriter<T> writer) {
        return transactions.begin(gid, start, branches, writer);
    }

    /** Returns a writer that only writes the decision. */
    public <T> DecisionWriter<T> writerInLog() {
        return DecisionWriter.inLog(runtime);
    }

    /**
     * Returns a writer for transactions that include local work: writes in the database that contains the transaction
     * log. The work and the decision are written in one database transaction.
     *
     * @throws IllegalStateException if the transaction log is not in a database
     */
    public <T> DecisionWriter<T> writerWith(LocalWork<T> work) {
        return DecisionWriter.with(work, runtime);
    }

    /**
     * Returns a writer for one run, whose commit joins the caller's transaction; see {@link JoinedCommit}.
     *
     * @param work null for a run without local work
     * @throws IllegalStateException if the log is not in the database of that transaction
     */
    public <T> DecisionWriter<T> writerFor(ThreadTransaction caller, String gid, @Nullable LocalWork<T> work) {
        if (runtime.log().access() instanceof SqlLogAccess sql) {
            ThreadTransaction joined = LogOfCaller.choose(caller, sql);
            Optional<LogOfCaller> table = LogOfCaller.in(joined, sql);
            if (table.isPresent()) {
                return new JoinedCommit<>(transactions, runtime, joined, table.get(), work);
            }
        }
        throw new IllegalStateException("Transaction '" + gid + "' was not run. It must commit with"
                + " the transaction around it, but the log's data source takes no part in that transaction. Keep the"
                + " log in that transaction's database, as with coordkit.tcc.log=app:database. Under JTA, give"
                + " Coordkit a Jta.dataSource, and in a two-phase body a source from XaDatabase.joining."
                + " Or call run outside of the transaction, for example in a method with propagation NOT_SUPPORTED."
                + " If the transaction only reads, mark it as readOnly");
    }

    /** Whether the commit of this gid waits for the end of a transaction of this thread. */
    public boolean waitsForThisThread(String gid) {
        return transactions.openDecisions().isOfThisThread(gid);
    }

    /**
     * Begins a transaction whose body tries branches itself. Its timeout counts from now. Throws as {@link #start}.
     *
     * @param branches the number of branches so far
     */
    public TransactionRun open(String gid, TxnTerms terms, int branches) {
        return transactions.open(gid, start(terms), branches);
    }

    /**
     * Returns the outcome of a transaction that has only one branch, whose database decides alone. Waits for the
     * decision until the transaction's deadline. An interrupt does not end the wait, but the thread stays interrupted.
     *
     * @param decision completes with the database's decision; fails if the decision is unknown
     */
    public <T> Outcome<T> awaitOnePhase(String gid, TxnStart start, T value, CompletionStage<TxnStatus> decision) {
        runtime.observer().on(new CoordEvent.TxnBegan(gid, 1));
        TxnStatus decided;
        try {
            Duration left = start.terms().timeout().minus(runtime.since(start.nanos()));
            decided = Uninterruptibly.get(decision.toCompletableFuture(), left);
        } catch (ExecutionException | TimeoutException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            log.warn(
                    "Transaction {}: its only database did not report the outcome. The coordinator resolves it when the"
                            + " database answers again. Call outcome(gid) later, or after a restart resolve(gid), or run: {}",
                    gid,
                    TxnCommands.show(gid),
                    cause);
            transactions.callerLocks().keep(gid, start.terms(), decision.handle((_, _) -> true));
            return new Outcome.Unknown<>(gid, cause);
        }
        boolean committed = decided.state().isCommit();
        Duration since = runtime.since(start.nanos());
        runtime.observer().on(new CoordEvent.TxnDecided(gid, committed, decided.reason(), since));
        runtime.observer().on(new CoordEvent.TxnFinished(gid, committed, since));
        return committed ? new Outcome.Committed<>(gid, value) : new Outcome.Aborted<>(gid, decided.reason());
    }

    /**
     * Returns the commit of a gid, if the log has one.
     *
     * @throws io.coordkit.txn.TxnException if the log does not answer
     */
    public Optional<EarlierCommit> commitInLog(String gid) {
        return runtime.threads()
                .askLog(() -> runtime.log().find(gid))
                .filter(entry -> entry.state().isCommit())
                .map(entry -> EarlierCommit.read(runtime, entry));
    }

    /** Gives the second phase of an earlier run a moment to finish, unless the settings turn that wait off. */
    public void awaitEarlierRun(String gid) {
        TxnTerms terms = configured(TxnTerms.DEFAULTS);
        new Phase2Wait(gid, startWithoutLog(terms), runtime).forOtherRun();
    }

    /** Rejects a gid that another kind of transaction has committed. */
    public void requireSameKind(String gid) {
        runtime.threads()
                .askLog(() -> runtime.log().facts(gid))
                .ifPresent(facts -> DuplicateGidCheck.requireSameKind(runtime, gid, facts));
    }

    /** Returns the outcome of a run whose branches have not voted; see {@link EarlierCommit#answer}. */
    public <T> Outcome<T> answer(EarlierCommit commit, TxnStart start, Set<String> participants, RunValue<T> value) {
        Phase2Wait wait = new Phase2Wait(commit.gid(), start, runtime);
        if (!commit.isFinished() && value.stored() == null) {
            wait.forOtherRun();
        }
        return commit.answer(value, participants, any -> !commit.branches().isEmpty(), wait, runtime);
    }

    /** Locates the log now, so that the first transactions can use {@link #locatedLog}. A failure only delays that. */
    public void locateLog() {
        locator.ifPresent(LogLocator::readNow);
    }

    /** Returns the log if it is in a database in which a branch could be too. Takes no round trip. */
    public Optional<LocatedLog> locatedLog() {
        return locator.flatMap(LogLocator::located);
    }

    /** Whether the decision about these branches is small enough for a branch to insert it. */
    public boolean fitsInBranch(List<TxnBranch> branches) {
        return LastResourceCommit.fits(branches);
    }

    /** Returns a writer for one transaction, whose last branches vote while it writes; see {@link OrderedCommit}. */
    public <T> DecisionWriter<T> writerInOrder(
            Set<String> last, @Nullable LocatedLog toLock, DecisionWriter<T> writer) {
        return last.isEmpty() ? writer : new OrderedCommit<>(last, toLock, writer, runtime);
    }

    /** Returns a writer for one transaction, whose branch beside that log commits with the decision. */
    public <T> DecisionWriter<T> writerIn(DecidingBranch deciding, LocatedLog located) {
        return new LastResourceCommit<>(deciding, located, runtime);
    }

    /** Returns how a transaction was decided; empty if it is undecided. Changes nothing. */
    public Optional<TxnStatus> outcome(String gid) {
        TxnNames.gid(gid);
        return runtime.threads().askLog(() -> runtime.log().status(gid));
    }

    /**
     * Returns why a transaction was aborted; empty if it was not aborted. Reads the transaction log only if this
     * coordinator does not remember the cause.
     */
    public Optional<AbortCause> abortCause(String gid) {
        TxnNames.gid(gid);
        return transactions.recentAborts().find(gid).or(() -> runtime.threads().askLog(() -> loggedAbortCause(gid)));
    }

    private Optional<AbortCause> loggedAbortCause(String gid) {
        return runtime.log()
                .facts(gid)
                .flatMap(TxnFacts::abortCause)
                .or(() -> runtime.log()
                        .status(gid)
                        .filter(decided -> !decided.state().isCommit())
                        .map(aborted -> AbortCause.of(AbortCode.OTHER)));
    }

    /** Returns how a transaction was decided. If it is undecided, aborts it first. */
    public TxnStatus resolve(String gid) {
        TxnProposal abort = new TxnProposal(
                gid,
                Decision.abort("resolved before it was decided"),
                runtime.deadline(TxnProposal.MAX_TIMEOUT),
                runtime.membership().coordinator(),
                List.of());
        return runtime.threads().askLog(() -> {
            runtime.log().decide(abort, TxnFacts.NONE.abortedBy(AbortCode.RESOLVED, ""));
            return runtime.log().status(gid).orElseThrow();
        });
    }

    /** Returns the transactions that are decided and not completed, oldest first, at most {@code limit}. */
    public List<TxnStatus> unfinished(int limit) {
        return runtime.threads().askLog(() -> runtime.log().unfinished(limit));
    }

    /**
     * Returns the endpoint that answers participants when they ask for outcomes. While the transaction log does not
     * answer, their questions fail at once. More requests to the log would only delay the renewal of this coordinator's
     * lease. The participants ask again later.
     */
    public InquiryEndpoint inquiries() {
        InquiryEndpoint log = new InquiryAnswers(
                runtime.log(), runtime.threads()::onLogThread, runtime.identity(), runtime.replaced());
        return inquiry -> runtime.membership().isLogAnswering()
                ? log.ask(inquiry)
                : CompletableFuture.failedStage(
                        new LogUnavailableException("The transaction log does not answer; ask again later", null));
    }

    /** Returns the methods for operators, who can list, retry and end transactions. */
    public TxnAdmin admin() {
        return new CoordinatorAdmin(runtime, transactions.phases(), transactions.recovery());
    }

    /**
     * Aborts the transactions whose branches are still voting, waits for that for at most 10 s, and stops. Decided
     * transactions that are not completed stay in the transaction log. Idempotent.
     */
    @Override
    public void close() {
        if (transactions.close()) {
            runtime.afterClose().run();
        }
    }
}
