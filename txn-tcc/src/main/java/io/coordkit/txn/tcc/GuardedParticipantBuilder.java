package io.coordkit.txn.tcc;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.lock.LockClient;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.ParticipantWorkers;
import io.coordkit.txn.core.internal.participant.StepLockOptions;
import io.coordkit.txn.core.internal.participant.StepLocks;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a {@link GuardedParticipant}, which recognises duplicate and late calls. Before {@link #open}, call
 * {@link #asks} for each transaction log whose transactions the participant takes part in, or call {@link #asksNobody}.
 * Not thread-safe.
 *
 * <p>By default, the participant has the name of its type. It has 8 threads, and takes no locks. It asks the log about
 * reservations that are still open after 10 s, and recognises duplicate calls for 8 days.
 *
 * @param <P> the type of the payload
 */
public final class GuardedParticipantBuilder<P> {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final DataSource dataSource;
    private final StepCodecs<P, ?> codecs;
    private final ParticipantBranches.Opener opener;
    private final Map<String, InquiryEndpoint> homes = new HashMap<>();
    private String name;
    private Optional<ShareLimit> threads = Optional.empty();
    private Duration ttl = ParticipantSetting.RESERVATION_TTL.byDefault();
    private Duration retention = ParticipantSetting.RETENTION.byDefault();
    private Optional<String> schema = Optional.empty();
    private boolean asksNobody;
    private @Nullable StepLockOptions locking;
    private boolean locksEnds;

    GuardedParticipantBuilder(
            DataSource dataSource, String name, StepCodecs<P, ?> codecs, ParticipantBranches.Opener opener) {
        this.dataSource = dataSource;
        this.name = name;
        this.codecs = codecs;
        this.opener = opener;
    }

    /**
     * Sets the participant's own name, by which it finds its reservations in the guard table. Use the same name in all
     * processes that serve the participant. Participants in one database need different names. If you change the name,
     * reservations that are still open under the old name are never confirmed or cancelled.
     *
     * @param newName 1 to 64 printable ASCII characters
     */
    public GuardedParticipantBuilder<P> name(String newName) {
        name = TxnNames.participant(newName);
        return this;
    }

    /**
     * Sets the schema of the guard's table. By default, the table is where the first connection finds it or would create
     * it. The business logic still uses the connection's own schema.
     *
     * @param newSchema an existing schema, which is a database on MySQL and MariaDB
     */
    public GuardedParticipantBuilder<P> schema(String newSchema) {
        schema = Optional.of(newSchema);
        return this;
    }

    /**
     * Sets how many calls run at the same time, at most. Further calls wait, and a try that waits too long is refused
     * as busy. By default, up to 8 calls run. There may be fewer, because all components of Coordkit share a limited
     * number of the pool's connections; see {@code docs/production/pools.md}.
     *
     * @param newThreads 1 or greater
     */
    public GuardedParticipantBuilder<P> threads(int newThreads) {
        threads = Optional.of(ShareLimit.exactly(ParticipantSetting.THREADS.check(newThreads)));
        return this;
    }

    /**
     * Sets the TTL of reservations. If a reservation is neither confirmed nor cancelled within this time after its try,
     * the participant asks the transaction log for the outcome. The reservation stays until the log answers.
     *
     * @param newTtl 10 ms to 1 day
     */
    public GuardedParticipantBuilder<P> reservationTtl(Duration newTtl) {
        ttl = ParticipantSetting.RESERVATION_TTL.check(newTtl);
        return this;
    }

    /**
     * Sets how long the guard keeps the rows of ended branches, by which it recognises duplicate calls. Set a longer
     * time than the retention of all coordinators. Otherwise, the guard may forget a transaction that the log still
     * knows as committed. If the transaction then runs again with the same global ID (gid), this participant does its
     * work twice.
     *
     * @param newRetention 1 minute or longer
     */
    public GuardedParticipantBuilder<P> retention(Duration newRetention) {
        retention = ParticipantSetting.RETENTION.check(newRetention);
        return this;
    }

    /**
     * Adds a transaction log that the participant can ask for outcomes. Call this method once for each log. The
     * participant refuses transactions of other logs.
     *
     * @param home the name of the log, as set on its coordinators
     * @param inquiries sends the questions to the log; the caller closes it
     */
    public GuardedParticipantBuilder<P> asks(String home, InquiryEndpoint inquiries) {
        if (homes.putIfAbsent(TxnNames.home(home), inquiries) != null) {
            throw new ConfigurationException(
                    "asks(...) was called twice for the transaction log '" + home + "'. Call it once for each log");
        }
        return this;
    }

    /**
     * Makes the participant ask no log for outcomes. If a coordinator dies before its decision, the reservation stays
     * until the participant is started with {@link #asks}.
     */
    public GuardedParticipantBuilder<P> asksNobody() {
        asksNobody = true;
        return this;
    }

    /**
     * Makes each try, confirm and cancel run under distributed locks, such as one lock for each product of an order. A
     * step gets all its locks or none. They are acquired before the local transaction begins, and released after it has
     * ended. A step is rolled back if one of them is known to be lost at its end. Only the try gets them by
     * {@link StepContext#hold}, for a fence.
     *
     * <p>If a lock stays busy, the try is refused with the business code {@code busy}. A confirm or cancel waits as long
     * as a try, but at least 3 s. It then fails, and is retried. A cancel whose try has reserved nothing needs no locks.
     * If the store of the locks does not answer, the call fails, and the coordinator retries it.
     *
     * <p>The answer to a successful try may be lost. The retried try then needs the locks again, and is refused if
     * they stay busy. The reservation of the first try is then cancelled. A retry needs no locks while the first try
     * is still running.
     *
     * <p>For each of the participant's {@link #threads}, four calls can wait for locks. Further calls wait in a queue
     * first. Calls that still wait when the participant is closed fail.
     *
     * @param client the caller closes it, after the participant
     * @param wait how long a try waits for all its locks; zero to 366 days
     * @param names returns the names of the locks for a request, or none. It runs before each step. It may throw a
     *     {@link io.coordkit.txn.RefusedException}, but not for a request that it has accepted before
     * @throws ConfigurationException if the participant calls an external service
     */
    public GuardedParticipantBuilder<P> locking(
            LockClient client, Duration wait, Function<? super P, ? extends Collection<String>> names) {
        lockingTries(client, wait, names);
        locksEnds = true;
        return this;
    }

    /**
     * As {@link #locking}, but confirms and cancels run without locks. That is right only if no holder of a lock
     * overwrites what they change, for example because all writers only add and subtract in SQL.
     */
    public GuardedParticipantBuilder<P> lockingTries(
            LockClient client, Duration wait, Function<? super P, ? extends Collection<String>> names) {
        if (!opener.allowsLocks()) {
            throw new ConfigurationException("Participant '" + name + "' calls an outside service, so it cannot use"
                    + " locking(...): a lock does not stop a late call. Take the locks in another participant");
        }
        locking = new StepLockOptions(client, wait, call -> names.apply(codecs.request(call)));
        locksEnds = false;
        return this;
    }

    /**
     * Opens the participant, and connects to its database at once.
     *
     * @throws ConfigurationException if neither {@link #asks} nor {@link #asksNobody} was called, or both were. Also if
     *     the database is not supported, rejects the table, or could lose acknowledged commits (H2 without
     *     {@code WRITE_DELAY=0}, or PostgreSQL with {@code synchronous_commit} off)
     * @throws BackendUnreachableException if the database does not answer
     */
    public GuardedParticipant open() {
        return open(PartContext.alone());
    }

    GuardedParticipant open(PartContext context) {
        if (homes.isEmpty() == !asksNobody) {
            throw new ConfigurationException("Participant '" + name
                    + "' needs a log to ask for outcomes: call asks(...), or asksNobody() if there is none,"
                    + " but not both");
        }
        SqlClient client = new SqlClient(dataSource, "The participant's database", context);
        SqlExecutor database = client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
        Optional<ShareLimit> chosen = threads;
        Supplier<ShareLimit> limit = () -> chosen.orElseGet(() -> opener.runsInTransaction()
                ? ParticipantWorkers.limitOn(database.budget())
                : ShareLimit.growing(ParticipantWorkers.DEFAULT_THREADS, database::connectionsInUse));
        ParticipantWorkers workers = new ParticipantWorkers(
                () -> new SharedPool(client.threads(), "coordkit-participant", limit.get()),
                () -> chosen.isEmpty() && opener.runsInTransaction() ? database.budget() : ConnectionBudget.NONE,
                opener.runsInTransaction());
        ParticipantEntry entry = new ParticipantEntry(name, dataSource, workers);
        SystemScheduler scheduler = new SystemScheduler("coordkit-participant-timer");
        StepLocks locks = locking == null
                ? null
                : new StepLocks(locking, client.threads(), () -> limit.get().usual(), scheduler::nanoTime);
        ParticipantRuntime runtime = new ParticipantRuntime(
                name,
                client,
                context.service().stores,
                CallChains.of(context),
                schema,
                ttl,
                retention,
                Map.copyOf(homes),
                entry,
                new LockedCalls(entry, locks, locksEnds),
                scheduler);
        runtime.chains().host(name);
        ParticipantBranches branches;
        try {
            branches = opener.open(runtime);
        } catch (Throwable e) {
            scheduler.close();
            entry.close();
            throw e;
        }
        log.info(
                "Participant '{}' uses up to {} connections at the same time",
                name,
                limit.get().usual());
        return new GuardedParticipant(branches, runtime);
    }
}
