package io.coordkit.txn.twophase;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.StepHook;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.lock.LockClient;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.InDoubt;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.NonBlockingInquiries;
import io.coordkit.txn.core.internal.participant.CallContext;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.ParticipantWorkers;
import io.coordkit.txn.core.internal.participant.StepLockOptions;
import io.coordkit.txn.core.internal.participant.StepLocks;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.internal.database.DatabaseFailure;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaGuard;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jdbi.v3.core.Handle;
import org.jspecify.annotations.Nullable;

/**
 * A participant in two-phase commit (2PC, XA) and three-phase commit (3PC), with a database of its own. It is usually a
 * separate service that coordinators call by gRPC. Its part of a transaction is called a branch. The participant does
 * the work of a branch when it is asked to prepare. The operations try, confirm and cancel mean prepare, commit and
 * rollback here.
 *
 * <p><b>Promised:</b> if a transaction commits, the work of its branch takes effect exactly once. Otherwise the work
 * has no effect. This also holds after crashes of this process and of the database. Duplicate calls get the same
 * answer, but a prepare with another payload is refused. Each prepared branch sends outcome queries to its transaction
 * log until it learns the outcome. In a two-phase commit, a prepared branch never ends without a decision. If somebody
 * commits or rolls back a branch manually against the decision, the participant tells the coordinator (a heuristic
 * outcome). It can detect this until the {@link Builder#retention} period has expired.
 *
 * <p>Work that is still running at the transaction's deadline is rolled back. But each branch has at least 5 s for its
 * work.
 *
 * <p><b>Limits:</b> while the log cannot be reached, a prepared branch of a two-phase commit cannot end, and keeps its
 * row locks. A prepare that arrives after the rollback of the same branch (suspension) is usually refused. But a
 * process remembers only the latest 10,000 rollbacks since startup. If the process does not know of the rollback, it
 * runs the work, and rolls it back as soon as the log has answered. In a three-phase commit
 * ({@link Builder#endsAlone}), a branch may commit or roll back by itself, against the decision.
 *
 * <p>Thread-safe.
 *
 * <h2>Setting it up</h2>
 *
 * <ol>
 *   <li>Open the participant with {@code on(database, type, work).asks(...)}, and put it on your gRPC server with
 *       {@code GrpcParticipants.service}.
 *   <li>In the calling service, declare it with {@code participant(type, url, access)}, and call {@code listen}. A
 *       transaction can enlist TCC participants beside it, and both services' databases may be on one server.
 * </ol>
 *
 * <p>The first argument of {@code asks} must be the name of the caller's transaction log, or the participant rejects
 * its transactions. That is normally the caller's service name. If the caller uses the setting
 * {@code coordkit.two-phase.participants.<name>}, it is {@code default}, unless you also set
 * {@code coordkit.two-phase.home}.
 *
 * <p>Give the channel for outcome queries the addresses of all the caller's instances, and the policy
 * {@code round_robin}. Otherwise the participant always asks the same instance, even if that one hangs.
 *
 * <p>If each tenant has a schema, the work must set it, because this participant bypasses your pool and its wrappers.
 *
 * @param <P> the type of the payload
 */
public final class XaParticipant<P> implements BranchEndpoint, WorkGate.Owner {
    /**
     * The user that {@code ResourceName} stores for all participants. For coordinators, it stores the random ID of
     * their log instead. Such an ID contains no spaces, so it is never equal to this text.
     */
    static final String USER = "its participants";

    /**
     * The number of threads for branches that commit or roll back by themselves, and for the questions about them.
     */
    private static final int CHORES = 3;

    private static final Duration PURGE_EVERY = Duration.ofMinutes(10);

    private final OpenDatabase database;
    private final SystemScheduler scheduler;
    private final ThreadPoolExecutor threads;
    private final @Nullable ThreePhaseBranches threePhase;
    private final ParticipantEntry entry;
    private final BranchVotes votes;
    private final ParticipantCompletion completion;
    private final InDoubtScan scan;
    private final Purge guardPurge;
    private final BackgroundLoop purges;
    private final @Nullable StepLocks locks;

    /**
     * The business code of a participant, which runs once for each branch. If it throws an exception, everything that
     * it has written is rolled back. Must be thread-safe.
     *
     * @param <P> the type of the payload
     */
    @FunctionalInterface
    public interface Work<P> {
        /**
         * Does the work of one branch. All writes must use the given handle, which has an open transaction, or a source of
         * {@link XaDatabase#joining} with the name of the participant's database.
         *
         * @throws RefusedException to abort the whole transaction, for example because the stock is too low. After any
         *     other exception the work is tried again until the transaction's deadline
         * @throws SQLException if the database reports a failure
         */
        void run(Handle handle, BranchCall call, P payload) throws SQLException;
    }

    private XaParticipant(OpenDatabase database, Builder<P> parts) throws SQLException {
        this.database = database;
        XaGuard guard = XaGuard.open(database);
        Duration retention = parts.retention;
        this.scheduler = new SystemScheduler("coordkit-xa-participant-timer");
        this.threads = Threads.ofOpener().chores("coordkit-xa-participant", CHORES);
        Map<String, InquiryEndpoint> asked = NonBlockingInquiries.of(parts.homes, scheduler);
        this.threePhase = parts.alone == null || parts.readOnly
                ? null
                : ThreePhaseBranches.open(database, asked, parts.alone, scheduler, threads, parts.askEvery);
        this.entry = entry(database.name(), parts.database.maxConnections());
        ParticipantCodes codes = new ParticipantCodes(database);
        ParticipantPreparation<P> work = new ParticipantPreparation<>(
                database, guard, codes, parts.workInHook(entry), parts.reader, parts.readOnly, threePhase, scheduler);
        this.votes = new BranchVotes(work, parts.homes.keySet());
        this.completion =
                new ParticipantCompletion(database, guard, codes, votes, parts.readOnly, retention, threePhase);
        this.scan = new InDoubtScan(
                database, new ParticipantInDoubt(database, codes, asked, threePhase), scheduler, parts.askEvery);
        // The retention counts from the transaction's deadline. The work may be done up to MAX_TIMEOUT earlier.
        this.guardPurge = new Purge(
                "Old XA guard rows", System::nanoTime, () -> guard.purge(retention.plus(TxnProposal.MAX_TIMEOUT)));
        this.purges = Purge.loop(
                Threads.ofOpener(),
                "coordkit-xa-purge",
                PURGE_EVERY,
                threePhase == null ? List.of(guardPurge) : List.of(guardPurge, threePhase.purge(retention)));
        this.locks = parts.locking == null
                ? null
                : new StepLocks(parts.locking, Threads.ofOpener(), parts.database::maxConnections, scheduler::nanoTime);
    }

    /** The connections are the participant's own, so its work takes nothing from the application's budget. */
    private static ParticipantEntry entry(String name, int connections) {
        Threads opener = Threads.ofOpener();
        ParticipantWorkers workers = new ParticipantWorkers(
                () -> new SharedPool(opener, "coordkit-xa-try-" + name, ShareLimit.forOneKind(connections)),
                () -> ConnectionBudget.NONE,
                true);
        return new ParticipantEntry(name, null, workers);
    }

    private void start() {
        scan.start();
        purges.start();
    }

    /**
     * Starts the configuration of a participant.
     *
     * @param work the business code
     * @param reader turns the payload's bytes into the object that the work gets
     */
    public static <P> Builder<P> on(XaDatabase database, Work<P> work, PayloadReader<P> reader) {
        return new Builder<>(database, (step, payload) -> work.run(step.handle(), step.call(), payload), reader);
    }

    /** Starts the configuration of a participant with a typed request. Its work can use {@link Builder#locking}. */
    public static <P> Builder<P> on(XaDatabase database, ParticipantType<P, Void> type, XaStep.Work<P> work) {
        return new Builder<>(database, work, type.request());
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return switch (call.operation()) {
            case TRY, CAN_COMMIT -> vote(call);
            case PRE_COMMIT -> complete(call, () -> completion.preCommit(call));
            case CONFIRM -> complete(call, () -> completion.end(call, true));
            case CANCEL -> complete(call, () -> completion.end(call, false));
        };
    }

    /** Uses other threads than the votes. Those may all wait for a connection, which only a commit or rollback frees. */
    private CompletionStage<BranchReply> complete(BranchCall call, Supplier<BranchReply> step) {
        if (threads.isShutdown()) {
            return CompletableFuture.failedStage(new ClosingException(call, "participant", null));
        }
        CallContext context = CallContext.here(call.gid());
        return database.work(() -> context.call(step));
    }

    private CompletionStage<BranchReply> vote(BranchCall call) {
        ParticipantEntry.Arrival arrival = entry.receive(call);
        guardPurge.added(1);
        return locks == null
                ? votes.vote(arrival, call, null)
                : locks.around(call, holds -> votes.vote(arrival, call, holds).thenApply(TryReply::of))
                        .thenApply(TryReply::reply);
    }

    /** Returns false, because each call is only passed to the participant's own threads. */
    @Override
    public boolean mayBlock() {
        return false;
    }

    /** The prepared branches that wait for their outcome, as the last scan found them, the oldest first. */
    public List<InDoubt> inDoubt() {
        return scan.waiting();
    }

    /**
     * Returns the branches of three-phase commits that have committed or rolled back by themselves, the latest first.
     * Each contains the decision if that is known. A branch is deleted from this list when its decision has been known
     * for the time of the {@link Builder#retention}.
     *
     * @param limit the maximum number of branches, 1 or greater
     * @throws TxnException if the database does not answer
     */
    public List<LoneEnding> endedAlone(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be 1 or greater, was " + limit);
        }
        return threePhase == null ? List.of() : threePhase.alone(limit);
    }

    /**
     * Internal: lets a framework end the calls of all its components together. Applications should not call this
     * method.
     */
    @Override
    public WorkGate gate() {
        return entry.gate();
    }

    /**
     * Accepts no more work, and waits up to 5 s for the running and waiting work. Work that takes longer is rolled
     * back. Prepared branches stay prepared for the next startup. Idempotent.
     */
    @Override
    public void close() {
        scan.stop();
        purges.stop();
        if (locks != null) {
            locks.close();
        }
        entry.close();
        scheduler.close();
        threads.shutdown();
        if (threePhase != null) {
            threePhase.close();
        }
        database.close();
    }

    /**
     * Configures a participant. {@link #asks} must be called at least once. By default, prepared branches ask for their
     * outcome every 5 s, committed branches are remembered for 8 days, and three-phase commits are refused. Not
     * thread-safe.
     *
     * @param <P> the type of the payload
     */
    public static final class Builder<P> {
        private static final Duration MIN_RETENTION = Duration.ofMinutes(1);

        private final XaDatabase database;
        private final XaStep.Work<P> work;
        private final PayloadReader<P> reader;
        private final Map<String, InquiryEndpoint> homes = new HashMap<>();
        private Duration askEvery = Duration.ofSeconds(5);
        private Duration retention = Duration.ofDays(8);
        private @Nullable Duration alone;
        private Optional<String> schema = Optional.empty();
        private HookRunner hook = HookRunner.NONE;
        private boolean readOnly;
        private @Nullable StepLockOptions locking;

        private Builder(XaDatabase database, XaStep.Work<P> work, PayloadReader<P> reader) {
            this.database = database;
            this.work = work;
            this.reader = reader;
        }

        /**
         * Adds a transaction log that the participant can ask for outcomes. The participant refuses transactions of
         * other logs.
         *
         * @param home the log name, the same as in its coordinators' {@code home(...)}
         * @param inquiries sends the outcome queries to the log; the caller closes it
         */
        public Builder<P> asks(String home, InquiryEndpoint inquiries) {
            if (homes.putIfAbsent(TxnNames.home(home), inquiries) != null) {
                throw new ConfigurationException("asks(...) was called twice for log '" + home + "'");
            }
            return this;
        }

        /**
         * Sets how often prepared branches ask for their outcome.
         *
         * @param newAskEvery 10 ms to 1 hour
         */
        public Builder<P> askEvery(Duration newAskEvery) {
            if (newAskEvery.compareTo(Duration.ofMillis(10)) < 0 || newAskEvery.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("askEvery must be between PT0.01S and PT1H, was " + newAskEvery);
            }
            askEvery = newAskEvery;
            return this;
        }

        /**
         * Allows three-phase commits, in which a branch may commit or roll back by itself. A branch does so if its
         * transaction's deadline has passed, and no coordinator and no log has sent anything for the given time. It
         * commits if it was told that all branches have voted yes, and rolls back otherwise. Other participants may do
         * the opposite.
         *
         * <p>Choose a time that is longer than most network outages, process pauses and restarts of the coordinators.
         * Also leave time for the decision, which may need several attempts to reach the branch.
         *
         * @param silence how long a branch waits without any message before it ends by itself, 100 ms to 1 day
         */
        public Builder<P> endsAlone(Duration silence) {
            if (silence.compareTo(Duration.ofMillis(100)) < 0 || silence.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException("endsAlone must be between PT0.1S and PT24H, was " + silence);
            }
            alone = silence;
            return this;
        }

        /**
         * Declares that the participant's work only reads. A branch then ends with its vote. It keeps no locks until
         * the decision, and nothing about it is stored.
         *
         * <p>Writes are rejected. PostgreSQL, MySQL and MariaDB reject them with an exception, and the work is retried
         * until the transaction's deadline. On H2, the participant itself refuses a branch that has written or locked
         * rows.
         *
         * <p>The rows may change between the vote and the decision. Do not use this if the transaction relies on them.
         */
        public Builder<P> readOnly() {
            readOnly = true;
            return this;
        }

        /**
         * Sets how long committed branches are remembered, so that late duplicates are recognised. This time must be
         * longer than the retention of every coordinator.
         *
         * @param newRetention 1 minute or longer
         */
        public Builder<P> retention(Duration newRetention) {
            if (newRetention.compareTo(MIN_RETENTION) < 0) {
                throw new IllegalArgumentException(
                        "retention must be " + MIN_RETENTION + " or longer, was " + newRetention);
            }
            retention = newRetention;
            return this;
        }

        /**
         * Sets the schema of Coordkit's tables in the database. On MySQL and MariaDB, a schema is a database of the same
         * server. The schema must exist. The work's own statements are not affected. By default, the tables are where
         * the first connection finds them.
         */
        public Builder<P> schema(String newSchema) {
            schema = Optional.of(XaDatabase.requireSchema(newSchema));
            return this;
        }

        /**
         * Makes the work of each branch run under distributed locks, such as one lock for each product of an order. A
         * branch gets all its locks or none. They are acquired before the branch takes a connection, and released when
         * it has voted. From then on, only the database's row locks protect the branch. The work gets the locks by
         * {@link XaStep#hold}, and is rolled back if one is known to be lost at its end. Commit and rollback run
         * without locks.
         *
         * <p>If a lock stays busy, the branch is refused with the business code {@code busy}. If the lock store does
         * not answer, the call fails, and the coordinator retries it.
         *
         * <p>The answer to a successful prepare may be lost. The retry then needs the locks again, and is refused if
         * they stay busy. The prepared branch is then rolled back. A duplicate needs no locks while the first call is
         * still running.
         *
         * @param client the caller closes it, after the participant
         * @param wait how long a branch waits for all its locks; zero to 366 days
         * @param names returns the names of the locks for a request, or none. It may throw a {@link RefusedException}
         */
        public Builder<P> locking(
                LockClient client, Duration wait, Function<? super P, ? extends Collection<String>> names) {
            locking = new StepLockOptions(client, wait, call -> names.apply(ParticipantPreparation.read(reader, call)));
            return this;
        }

        /**
         * Sets a hook that runs around the work of each branch, for example to set the tenant. This participant uses
         * only the hook that you pass here, and not the hook of a {@code Coordkit} instance or a Spring bean. It has
         * its own pool of connections, so the hook cannot choose or prepare the connection.
         */
        public Builder<P> hook(StepHook newHook) {
            hook = HookRunner.of(newHook);
            return this;
        }

        private XaStep.Work<P> workInHook(ParticipantEntry entry) {
            HookRunner chosen = hook;
            return (step, request) -> {
                BranchCall call = step.call();
                Statements.Call<Boolean> logic = () -> {
                    work.run(step, request);
                    return true;
                };
                chosen.run(
                        call.participant(),
                        call.gid(),
                        () -> ParticipantPreparation.read(reader, call),
                        () -> UndoableStep.runTry(call, () -> entry.refusingForbidden(call, logic)));
            };
        }

        /**
         * Opens the database and starts the participant. Branches that are still prepared from an earlier start ask for
         * their outcome at once.
         *
         * @throws ConfigurationException if {@link #asks} was not called, or the database cannot keep the promises of
         *     two-phase commit
         * @throws BackendUnreachableException if the database does not answer
         */
        public XaParticipant<P> open() {
            if (homes.isEmpty()) {
                throw new ConfigurationException("The participant on database '" + database.name()
                        + "' needs a log to ask for outcomes: call asks(...). Its prepared branches could never end"
                        + " otherwise");
            }
            OpenDatabase opened = OpenDatabase.open(database, USER, schema);
            try {
                XaParticipant<P> participant = new XaParticipant<>(opened, this);
                participant.start();
                return participant;
            } catch (SQLException | CoordException e) {
                opened.close();
                throw DatabaseFailure.of(database.name(), e);
            }
        }
    }
}
