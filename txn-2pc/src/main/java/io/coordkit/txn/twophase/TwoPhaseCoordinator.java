package io.coordkit.txn.twophase;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.TwoPhaseSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.observe.CoordObserver;
import io.coordkit.time.SystemScheduler;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.InDoubt;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.CoordinatedService;
import io.coordkit.txn.coordinator.CoordinatorBuilder;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.NonBlockingInquiries;
import io.coordkit.txn.coordinator.internal.settings.BuilderSettings;
import io.coordkit.txn.internal.SingleRuns;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.CoordinatorOptions;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates two-phase commits over XA databases and remote participants. It runs inside the application and writes
 * its decisions to a durable transaction log. Several coordinators can share a log. The part of a transaction in one
 * database or participant is called a branch.
 *
 * <p><b>Promised:</b> every outcome that a caller gets is stored durably, and every branch of the transaction follows
 * it. A crash of this process or of a database only delays this until all of them run again. If a coordinator dies, any
 * other coordinator on the log completes its decided transactions. An undecided transaction is rolled back when its
 * coordinator has lost the lease or the transaction's deadline has passed (presumed abort). So the branches of a dead
 * coordinator keep their row locks only for a limited time, if the servers answer. This time is at most 4/3 of the
 * {@link Builder#lease} plus twice {@link Builder#scanEvery}. Branches of other applications are never changed.
 *
 * <p><b>Not promised:</b> readers may see one database change before another. While a database is down, its branches
 * cannot be committed or rolled back. If somebody rolls back a prepared branch manually, the coordinator cannot commit
 * it any more.
 *
 * <p>A branch counts as ended only if its database confirms the commit or rollback, or does not list the branch as
 * prepared any more. The answer "no such branch" ({@code XAER_NOTA}) alone proves nothing, because another connection
 * may still hold the branch.
 *
 * <p>{@link io.coordkit.CoordkitConfig} reads the settings of this coordinator below {@code coordkit.two-phase}.
 *
 * <p>Thread-safe. Does not close the log and the participants that it was given. Sources: Mohan, Lindsay and Obermarck,
 * "Transaction Management in the R* Distributed Database Management System", 1986, for presumed abort; X/Open,
 * "Distributed Transaction Processing: The XA Specification", 1991.
 */
public final class TwoPhaseCoordinator extends CoordinatedService implements TwoPhase {
    private static final Logger log = LoggerFactory.getLogger(TwoPhaseCoordinator.class);
    private static final Duration PURGE_EVERY = Duration.ofMinutes(10);

    private final Map<String, OpenDatabase> databases;
    private final SystemScheduler scheduler;
    private final BackgroundLoop purges;

    private final TransactionOpener opener;
    private final @Nullable OnePhaseCommit onePhase;
    private final CommitPlanner planner;
    private final EarlierRuns earlierRuns = new EarlierRuns(this::outcome);
    private final List<InDoubtScan> scans;

    private TwoPhaseCoordinator(
            CoordinatorEngine coordinator,
            Map<String, OpenDatabase> databases,
            @Nullable OnePhaseCommit onePhase,
            Builder options,
            List<InDoubtScan> scans,
            SystemScheduler scheduler) {
        super(coordinator);
        this.databases = databases;
        this.onePhase = onePhase;
        this.planner = new CommitPlanner(
                coordinator,
                onePhase,
                onePhase == null ? null : new UnknownOnePhaseOutcomes(onePhase, coordinator, options.resolveAfter),
                options.lastResource,
                options.keepLocks);
        this.opener = new TransactionOpener(
                planner, databases, earlierRuns, scheduler, new AtomicInteger(), new AtomicBoolean());
        this.scans = scans;
        this.scheduler = scheduler;
        this.purges = Purge.loop(
                Threads.ofOpener(),
                "coordkit-2pc-purge",
                PURGE_EVERY,
                onePhase == null ? List.of() : onePhase.purges(coordinator.retention()));
    }

    /** Starts the configuration of a coordinator. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    public TwoPhaseCall begin(String gid) {
        return new TwoPhaseRun(gid, opener);
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        XaTransaction outer = JoinedBody.running(engine()).orElse(null);
        if (outer != null) {
            throw SingleRuns.insideBody(gid, outer.gid());
        }
        return super.runOnce(gid, wait, work);
    }

    /**
     * Returns the outcome of a transaction, and changes nothing. The outcome is usually in the transaction log. If the
     * transaction committed in one phase ({@link Builder#onePhase}), it is in the database that the transaction used.
     */
    @Override
    public Optional<TxnStatus> outcome(String gid) {
        TxnNames.gid(gid);
        return onePhase == null ? super.outcome(gid) : onePhase.committed(gid).or(() -> super.outcome(gid));
    }

    /**
     * Returns the outcome, and aborts the transaction if it has none. With {@link Builder#onePhase}, a database could
     * still commit the transaction without the log. So this method first blocks such a commit in each database.
     */
    @Override
    public TxnStatus resolve(String gid) {
        TxnNames.gid(gid);
        return onePhase == null
                ? super.resolve(gid)
                : onePhase.resolve(gid, "resolved before it was decided", engine());
    }

    @Override
    public Optional<AbortCause> abortCause(String gid) {
        return super.abortCause(gid)
                .or(() ->
                        onePhase == null || super.outcome(gid).isPresent() ? Optional.empty() : onePhase.conflict(gid))
                .or(() -> earlierRuns.undecidedTimeout(gid));
    }

    @Override
    public TxnAdmin admin() {
        return new TwoPhaseAdmin(super.admin(), new LiveDatabases(scans, onePhase));
    }

    @Override
    public List<InDoubt> inDoubt() {
        return scans.stream().flatMap(scan -> scan.waiting().stream()).toList();
    }

    /**
     * Aborts the transactions that are not decided yet, waits for that for at most 10 s, and stops. Decided
     * transactions that are not completed stay in the transaction log, and prepared branches stay in their databases.
     * The next start or another coordinator completes them. Idempotent.
     */
    @Override
    public void close() {
        opener.isClosed().set(true);
        scheduler.close();
        scans.forEach(InDoubtScan::stop);
        purges.stop();
        if (planner.unknown() != null) {
            planner.unknown().stop();
        }
        earlierRuns.close();
        super.close();
        databases.values().forEach(OpenDatabase::close);
    }

    /**
     * Configures a coordinator. The defaults are those of {@link CoordinatorBuilder}, except for a shorter random name.
     * By default, databases are scanned every 5 s for prepared branches that wait for their outcome (branches in
     * doubt). Not thread-safe.
     */
    public static final class Builder extends CoordinatorBuilder<Builder> {
        private final Map<String, XaDatabase> databases = new LinkedHashMap<>();
        private final Map<String, String> schemas = new HashMap<>();
        private Duration scanEvery = TwoPhaseSetting.SCAN_EVERY.byDefault();
        private boolean onePhase;
        private Duration resolveAfter = Duration.ofSeconds(30);
        private boolean lazyBegin;
        private boolean lastResource = TwoPhaseSetting.LAST_RESOURCE.byDefault();
        private boolean lastResourceOnMySql = TwoPhaseSetting.LAST_RESOURCE_ON_MYSQL.byDefault();
        private boolean keepLocks = TwoPhaseSetting.KEEP_LOCKS.byDefault();

        private Builder() {
            // Short, because the name is part of the XA IDs.
            name("c" + Long.toString(UUID.randomUUID().getMostSignificantBits() >>> 34, Character.MAX_RADIX));
        }

        void configure(
                String prefix, Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
            BuilderSettings.apply(this, prefix, settings, context, observer, opened, this::owner);
        }

        @Override
        protected Builder self() {
            return this;
        }

        @Override
        protected String kind() {
            return "two-phase";
        }

        /**
         * Adds a database that transactions can use.
         *
         * @throws ConfigurationException if another database of that name was added
         */
        public Builder database(XaDatabase database) {
            if (databases.putIfAbsent(database.name(), database) != null) {
                throw new ConfigurationException("Two databases are named '" + database.name() + "'");
            }
            return this;
        }

        /**
         * Adds a database, and sets the schema of Coordkit's tables in it. On MySQL and MariaDB, a schema is a database
         * of the same server. The schema must exist. The statements of transactions' bodies are not affected. Without a
         * schema, the tables are where the first connection finds them.
         *
         * @throws ConfigurationException if another database of that name was added
         */
        public Builder database(XaDatabase database, String schema) {
            XaDatabase.requireSchema(schema);
            database(database);
            schemas.put(database.name(), schema);
            return this;
        }

        /**
         * Sets how often each database is scanned for branches in doubt. These are prepared and wait for their outcome.
         *
         * @param newScanEvery 10 ms to 1 hour
         */
        public Builder scanEvery(Duration newScanEvery) {
            scanEvery = TwoPhaseSetting.SCAN_EVERY.check(newScanEvery);
            return this;
        }

        /**
         * Commits a transaction in one phase if it uses only one of these databases and nothing else. It then needs no
         * vote and no write to the transaction log. Its decision is a row in that database.
         *
         * <p>Use this setting on all coordinators on the log or on none, and give them the same databases. To find an
         * outcome, a coordinator asks all databases before the log. This fails while one of them does not answer.
         *
         * <p>If a transaction runs again with the same global ID (gid), it must use the same database again. Otherwise,
         * the second run does not find the first outcome, and can commit as well.
         *
         * <p>After an unknown outcome, the coordinator calls {@link TwoPhaseCoordinator#resolve} itself, once the database
         * has answered for 30 s. If the process ends before that, the caller must call it.
         */
        public Builder onePhase() {
            onePhase = true;
            return this;
        }

        /** For tests; see {@link UnknownOnePhaseOutcomes}. */
        Builder resolveAfter(Duration wait) {
            resolveAfter = wait;
            return this;
        }

        /**
         * Begins a branch on PostgreSQL together with the body's first statement, which saves one round trip for each
         * database. It has no effect on read-only branches, on other databases, and behind a pooler such as PgBouncer.
         *
         * <p>A connection may have been lost since its last use. By default, the coordinator notices that and takes
         * another one. With this setting, it does so only if the last use was at least 500 ms ago. Otherwise the body's
         * first statement fails, and the transaction is rolled back.
         */
        public Builder lazyBegin() {
            lazyBegin = true;
            return this;
        }

        /**
         * Sets whether transactions use last-resource commit, which they do by default. If the log is in one of a
         * transaction's PostgreSQL or MySQL databases, the branch there is then not prepared. It votes last, by committing
         * together with the decision, which saves two forced writes. The promises are the same, and coordinators on one
         * log may differ in this setting.
         */
        public Builder lastResource(boolean isUsed) {
            lastResource = isUsed;
            return this;
        }

        /**
         * Sets whether {@link #lastResource} also applies to a log in MySQL 8.0.30 or later, which it does by default.
         * The branch in the log's database is prepared as usual if its server is MariaDB or older, or if its transaction
         * has more time left than the {@link #lease}.
         */
        public Builder lastResourceOnMySql(boolean isUsed) {
            lastResourceOnMySql = isUsed;
            return this;
        }

        /**
         * Sets whether a MySQL branch that has changed nothing keeps its row locks until the decision, which it does by
         * default. If local work or a participant follows the body, each MySQL branch writes a marker row for that. Set
         * false only if none of them relies on rows that the body has locked without changing them.
         */
        public Builder keepLocks(boolean areKept) {
            keepLocks = areKept;
            return this;
        }

        /**
         * Starts the coordinator. It begins at once to complete what other coordinators left unfinished: transactions
         * in the log, and branches in doubt in the databases.
         *
         * <p>The coordinator also starts if a database does not answer. Transactions that use this database fail until
         * a later scan ({@link #scanEvery}) reaches it. If the database is then found to be unsuitable, a warning in
         * the application's log says so. If a database accepts connections but does not answer, the start takes up to
         * its {@link XaDatabase#answerTimeout} longer. Several such databases are waited for at the same time.
         *
         * @throws ConfigurationException if there is no log, or a database cannot keep the promises of two-phase commit
         * @throws io.coordkit.BackendUnreachableException if a database stops answering during the start
         * @throws io.coordkit.txn.TxnException if the log cannot be read
         */
        public TwoPhaseCoordinator open() {
            return open(PartContext.alone());
        }

        TwoPhaseCoordinator open(PartContext context) {
            String wanted = name();
            name(BranchXid.fittingName(home(), wanted));
            if (!name().equals(wanted)) {
                log.info(
                        "Coordinator '{}' appears as '{}' in its log and in databases, because its name and that of"
                                + " log '{}' are too long together for XA ids",
                        wanted,
                        name(),
                        home());
            }
            Map<String, OpenDatabase> opened = new ConcurrentHashMap<>();
            OnePhaseCommit outcomes = onePhase ? new OnePhaseCommit() : null;
            CoordinatorOptions options = new CoordinatorOptions(lazyBegin, lastResource && lastResourceOnMySql);
            try {
                CoordinatorEngine coordinator = startEngine(identity -> {
                    DatabaseOpener.openAll(databases.values(), schemas, identity, options, context, opened);
                    if (outcomes != null) {
                        opened.values().forEach(outcomes::add);
                    }
                    return opened;
                });
                if (!opened.isEmpty()) {
                    coordinator.locateLog();
                }
                SystemScheduler scheduler = new SystemScheduler("coordkit-2pc-timer");

                Map<String, InquiryEndpoint> homes =
                        NonBlockingInquiries.of(Map.of(home(), coordinator.inquiries()), scheduler);
                List<InDoubtScan> scans = opened.values().stream()
                        .map(database -> new InDoubtScan(
                                database,
                                new CoordinatorInDoubt(database, home(), homes, outcomes),
                                scheduler,
                                scanEvery))
                        .toList();
                scans.forEach(InDoubtScan::start);
                TwoPhaseCoordinator service =
                        new TwoPhaseCoordinator(coordinator, opened, outcomes, this, scans, scheduler);
                if (outcomes != null) {
                    service.purges.start();
                }
                return service;
            } catch (Throwable e) {
                opened.values().forEach(OpenDatabase::close);
                throw e;
            }
        }
    }
}
