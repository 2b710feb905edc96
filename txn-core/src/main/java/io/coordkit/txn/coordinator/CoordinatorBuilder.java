package io.coordkit.txn.coordinator;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.observe.CoordObserver;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.coordinator.internal.BranchCaller;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.CoordinatorRuntime;
import io.coordkit.txn.coordinator.internal.CoordinatorThreads;
import io.coordkit.txn.coordinator.internal.LogOfKind;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.internal.LogMembership;
import io.coordkit.txn.core.internal.PlainLogAccess;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds a coordinator. A transaction log is required. By default, the log's name is {@code default}, and the
 * coordinator's name is random. Its lease is 10 s: if the coordinator dies, others take over its transactions after
 * that time. There are no participants and no observer, and retries follow {@link RetrySchedule#DEFAULTS}.
 *
 * <p>A call to a participant may take 5 s by default, and an answer of the log 30 s. Each participant gets at most 64
 * concurrent calls. In the second phase, a branch is called up to 200 times before an operator must act. Finished
 * transactions stay in the log for 7 days. Not thread-safe.
 *
 * @param <B> the kind of builder
 */
public abstract class CoordinatorBuilder<B extends CoordinatorBuilder<B>> {
    private final Map<String, BranchEndpoint> participants = new LinkedHashMap<>();
    private final Set<String> replaced = new HashSet<>();
    private @Nullable TxnLog log;
    private CoordObserver observer = CoordObserver.NONE;
    private RetrySchedule retry = RetrySchedule.DEFAULTS;
    private Duration callTimeout = TccSetting.CALL_TIMEOUT.byDefault();
    private Duration logTimeout = TccSetting.LOG_TIMEOUT.byDefault();
    private String home = TccSetting.HOME.byDefault();
    private String name = "coordinator-" + UUID.randomUUID();
    private Duration lease = TccSetting.LEASE.byDefault();
    private int maxAttempts = TccSetting.MAX_ATTEMPTS.byDefault();
    private int permits = TccSetting.PERMITS.byDefault();
    private Duration retention = TccSetting.RETENTION.byDefault();
    private boolean ownWritesAsCaller = TccSetting.OWN_WRITES_AS_CALLER.byDefault();
    private Optional<Duration> awaitPhase2 = Optional.empty();
    private Runnable afterClose = () -> {};
    private Optional<String> newOwner = Optional.empty();

    /** Internal: only Coordkit's own builders extend this class. */
    protected CoordinatorBuilder() {}

    /** This builder, with its own type. */
    protected abstract B self();

    /**
     * The kind of this coordinator, such as {@code tcc}; see {@link io.coordkit.txn.spi.TxnFacts#kind}. The transaction
     * log stores the kind with each transaction. A coordinator only takes over transactions of its own kind.
     * A transaction that was stored without a kind is taken over by any coordinator that can complete it.
     *
     * <p>By default, the kind is empty. Such a coordinator only takes over transactions without a kind.
     */
    protected String kind() {
        return "";
    }

    /** The name of the transaction log. */
    protected final String home() {
        return home;
    }

    /** This coordinator's name. */
    protected final String name() {
        return name;
    }

    /** Sets the transaction log, in which decisions are stored. */
    public final B log(TxnLog newLog) {
        log = newLog;
        return self();
    }

    /**
     * Registers a participant. Transactions refer to it by this name, and the transaction log stores the name. Only a
     * coordinator that has a participant of the same name can complete these transactions.
     *
     * @param endpoint calls the participant. It must not block, because all participants are called from 32 shared
     *     threads
     * @throws ConfigurationException if the name is malformed or taken
     */
    public final B participant(String name, BranchEndpoint endpoint) {
        try {
            TxnNames.participant(name);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Transaction " + e.getMessage(), e);
        }
        add(participants, name, endpoint);
        return self();
    }

    private static void add(Map<String, BranchEndpoint> known, String name, BranchEndpoint endpoint) {
        if (known.putIfAbsent(name, endpoint) != null) {
            throw new ConfigurationException("Two participants are named '" + name + "'");
        }
    }

    /** Sets the observer, which receives the events of transactions. */
    public final B observer(CoordObserver newObserver) {
        observer = newObserver.guarded();
        return self();
    }

    /**
     * Sets how long to wait before a failed request is retried. This applies to calls to participants in both phases,
     * and to requests to the transaction log.
     */
    public final B retry(RetrySchedule newRetry) {
        retry = newRetry;
        return self();
    }

    /**
     * Sets how long to wait for a participant's answer to one call, before the call is retried.
     *
     * @param newTimeout 10 ms to 10 minutes
     */
    public final B callTimeout(Duration newTimeout) {
        callTimeout = TccSetting.CALL_TIMEOUT.check(newTimeout);
        return self();
    }

    /**
     * Internal: rejects a log that belongs to another service. A log without an owner gets this one when the coordinator starts.
     */
    protected final void owner(String service) {
        newOwner = LogOwner.check(Objects.requireNonNull(log), service) ? Optional.empty() : Optional.of(service);
    }

    /**
     * Sets how long callers wait for an answer of the transaction log. The caller of a transaction can wait longer for
     * the decision: until this time after the transaction's deadline. If the log has not answered by then, the caller
     * gets {@link io.coordkit.txn.Outcome.Unknown}. If the log reports a failure, the caller gets this outcome at once.
     *
     * @param newTimeout 10 ms to 10 minutes
     */
    public final B logTimeout(Duration newTimeout) {
        logTimeout = TccSetting.LOG_TIMEOUT.check(newTimeout);
        return self();
    }

    /**
     * Gives this {@code awaitPhase2} to every transaction that sets none. By default, a caller waits until every branch
     * has answered its first attempt.
     *
     * @param maxWait up to 1 hour; zero for no wait at all
     */
    public final B awaitPhase2(Duration maxWait) {
        awaitPhase2 = Optional.of(TccSetting.AWAIT_PHASE2.check(maxWait));
        return self();
    }

    /**
     * Sets whether the caller's {@linkplain io.coordkit.txn.LocalWork local work} runs on the caller's thread, which is
     * the default. With false, it runs on a thread of the coordinator, without the caller's tenant and user.
     */
    public final B ownWritesAsCaller(boolean asCaller) {
        ownWritesAsCaller = asCaller;
        return self();
    }

    /**
     * Sets the name of the transaction log, by which participants know it. All coordinators on the log must use the
     * same name. Other logs must have other names.
     *
     * @param newHome 1 to 64 printable ASCII characters
     */
    public final B home(String newHome) {
        home = TxnNames.home(newHome);
        return self();
    }

    /**
     * Declares that this transaction log replaces a lost one. Participants may still ask for outcomes of the lost log's
     * transactions. They are then told to cancel. Some of these transactions may have been committed but not confirmed
     * yet, so compare the participants' data first.
     *
     * @param mark the short random ID of the lost log. This is the text after {@code #} in the names of its
     *     coordinators, which are in the log messages of participants
     */
    public final B replaces(String mark) {
        replaced.add(mark);
        return self();
    }

    /**
     * Sets this coordinator's name. If the name is the same at every start, the coordinator continues its unfinished
     * transactions at once after a crash. Coordinators that run at the same time must have different names. Otherwise
     * the coordinator that was started first rejects new transactions, and the other one takes over its unfinished
     * ones.
     *
     * @param newName 1 to 64 printable ASCII characters
     */
    public final B name(String newName) {
        name = TxnNames.coordinatorName(newName);
        return self();
    }

    /**
     * Sets the length of this coordinator's lease on the transaction log. If the coordinator dies, other coordinators
     * wait until the lease has run out. Then they take over its decided transactions, and its undecided ones are
     * aborted.
     *
     * @param newLease 100 ms to 1 hour; the coordinator renews the lease after each third of that time
     */
    public final B lease(Duration newLease) {
        lease = TccSetting.LEASE.check(newLease);
        return self();
    }

    /**
     * Sets how often a participant is called to confirm or cancel a branch, before the transaction is marked for an
     * operator.
     *
     * <p>A coordinator that lacks a participant of an abandoned transaction first waits for another coordinator to take
     * over. That wait is this number times the longest wait between two attempts, up to one hour.
     *
     * @param newMaxAttempts 1 or greater
     */
    public final B maxAttempts(int newMaxAttempts) {
        maxAttempts = TccSetting.MAX_ATTEMPTS.check(newMaxAttempts);
        return self();
    }

    /**
     * Sets how many calls to one participant may run at the same time. Further calls wait. They do not delay calls to
     * other participants.
     *
     * @param newPermits 1 or greater
     */
    public final B permits(int newPermits) {
        permits = TccSetting.PERMITS.check(newPermits);
        return self();
    }

    /**
     * Sets how long a transaction stays in the log after its decision. If a transaction runs again with the same global
     * ID (gid) during that time, the caller gets the decision of the first run. Participants must recognise duplicate
     * calls for longer than that, see their own {@code retention(...)}.
     *
     * @param newRetention 1 hour or longer, because a transaction may run again for that long
     */
    public final B retention(Duration newRetention) {
        retention = TccSetting.RETENTION.check(newRetention);
        return self();
    }

    /**
     * Sets a task that runs when the coordinator has been closed. It closes what was opened together with the
     * coordinator.
     */
    public final B afterClose(Runnable task) {
        afterClose = task;
        return self();
    }

    /**
     * Internal: starts the coordinator, and takes over unfinished transactions.
     *
     * @param more opens additional participants. Its argument is the random ID of the transaction log
     * @throws ConfigurationException if no transaction log was set
     * @throws io.coordkit.txn.TxnException if the log cannot be read
     */
    protected final CoordinatorEngine startEngine(Function<String, Map<String, ? extends BranchEndpoint>> more) {
        if (log == null) {
            throw new ConfigurationException("A coordinator needs a log: call log(...)");
        }
        TxnLog known = log;
        if (kind().equals("two-phase") && PlainLogAccess.of(known) instanceof SqlLogAccess sql) {
            sql.database().requireDurableForTwoPhase();
        }
        CoordObserver ofKind = observer.forBackend(kind());
        CoordinatorThreads threads = new CoordinatorThreads(new SystemScheduler("coordkit-txn-timer"), logTimeout);
        try {
            String identity = threads.askLog(() -> StoredLogId.of(known, "identity/1"));
            Map<String, BranchEndpoint> all = new LinkedHashMap<>(participants);
            more.apply(identity).forEach((own, endpoint) -> add(all, own, endpoint));
            // Last, because it replaces a running coordinator of this name.
            LogMembership membership = threads.askLog(() -> {
                newOwner.ifPresent(service -> LogOwner.claim(known, service));
                return LogMembership.join(known, name, lease, threads.scheduler(), threads::onLogThread);
            });
            CoordinatorEngine coordinator = new CoordinatorEngine(
                    new CoordinatorRuntime(
                            LogOfKind.of(known, kind(), all.keySet()),
                            home,
                            identity,
                            replaced,
                            membership,
                            all,
                            threads,
                            new BranchCaller(threads, ofKind, permits, membership::logTime),
                            ofKind,
                            retry,
                            callTimeout,
                            maxAttempts,
                            retention,
                            () -> ThreadLocalRandom.current().nextDouble(),
                            afterClose,
                            ownWritesAsCaller
                                    && PlainLogAccess.of(known) instanceof SqlLogAccess sql
                                    && sql.database().acceptsCallers()),
                    awaitPhase2);
            coordinator.recover();
            return coordinator;
        } catch (Throwable e) {
            threads.close(Duration.ZERO);
            throw e;
        }
    }
}
