package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.sql.JdbcUrl;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.txn.MissedPoint;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * At every point of a transaction the coordinator dies, a connection is cut, an answer of the log is lost, or a server
 * is killed, also that of the log. Transactions have one to three branches on two servers. Some have a remote
 * participant, work in the log's own database, or one phase only. In the end a transaction has taken effect everywhere
 * or nowhere, nothing is prepared or locked, and answered outcomes are true. A subclass chooses the numbers of branches
 * by {@code plays} and {@code branchesOnKilledServers}.
 */
@Timeout(600)
abstract class TwoPhaseCrashCases extends CrashCases {
    static final int MAX_BRANCHES = CrashDatabases.COUNT;

    private static final int AT_ONCE = 8;
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Point NOWHERE = new Point("nothing", false, Victim.MESSAGE);
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final Map<String, Set<String>> PASSED = new ConcurrentHashMap<>();
    private static Supplier<LogDatabase> logs = LogDatabase::embedded;
    private static boolean lastResourceOnMySql;

    /** Before all tests; they end after them. */
    static void startOn(SqlServer first, SqlServer second) throws SQLException {
        open(first, second);
        PASSED.clear();
        logs = LogDatabase::embedded;
        lastResourceOnMySql = false;
    }

    /** The same for last-resource commit. */
    static void startWithLogsInFirstDatabase(SqlServer first, SqlServer second) throws SQLException {
        startOn(first, second);
        logs = LogDatabase::inFirstDatabase;
        lastResourceOnMySql = first instanceof MySqlServer;
    }

    /** On MySQL, a transaction commits with its last resource only if its timeout of 10 s is within the lease. */
    private static Duration lease() {
        return lastResourceOnMySql ? Duration.ofSeconds(10) : LEASE;
    }

    private static Duration maxWait() {
        return lease().multipliedBy(5).plusSeconds(25);
    }

    /** The course of a transaction. */
    enum Scenario {
        COMMITTED,
        REFUSED,
        /** Another coordinator has prepared the branches, and died before the decision. */
        LEFT_UNDECIDED,
        /** Another coordinator has prepared the branches, decided, and died. */
        LEFT_DECIDED,
        /** The last branch belongs to a remote participant, which does not die. */
        COMMITTED_WITH_PARTICIPANT,
        REFUSED_WITH_PARTICIPANT,
        /** The decision is written together with work in the log's database. */
        COMMITTED_WITH_LAST_RESOURCE,
        /** The only database commits in one phase. */
        COMMITTED_ALONE;

        boolean isLeft() {
            return this == LEFT_UNDECIDED || this == LEFT_DECIDED;
        }

        boolean isRefused() {
            return this == REFUSED || this == REFUSED_WITH_PARTICIPANT;
        }

        boolean hasParticipant() {
            return this == COMMITTED_WITH_PARTICIPANT || this == REFUSED_WITH_PARTICIPANT;
        }

        /** Whether the scenario is possible with that number of branches. */
        boolean isFor(int branches) {
            return switch (this) {
                case COMMITTED_WITH_PARTICIPANT, REFUSED_WITH_PARTICIPANT, COMMITTED_WITH_LAST_RESOURCE ->
                    branches == 2;
                case COMMITTED_ALONE -> branches == 1;
                default -> true;
            };
        }

        /** The points at which something may die. */
        List<Point> points() {
            List<Point> points = new ArrayList<>(FragileProcess.all());
            if (hasParticipant()) {
                points.addAll(FragileProcess.messages());
            }
            if (this == COMMITTED_ALONE) {
                points.addAll(FragileProcess.decisions());
            }
            return points;
        }

        /** Whether that call is always made for each branch. */
        boolean isAboutAll(String what) {
            return switch (this) {
                case COMMITTED, COMMITTED_WITH_LAST_RESOURCE ->
                    what.equals("XAResource.prepare") || what.equals("XAResource.commit");
                case LEFT_DECIDED -> what.equals("XAResource.commit");
                case REFUSED, LEFT_UNDECIDED -> what.equals("XAResource.rollback");
                case COMMITTED_WITH_PARTICIPANT, REFUSED_WITH_PARTICIPANT, COMMITTED_ALONE -> false;
            };
        }
    }

    /** All scenarios, each with these numbers of branches; for a subclass's {@code plays}. */
    static Stream<Arguments> plays(int fewest, int most) {
        return plays(Scenario.values(), fewest, most)
                .filter(play -> ((Scenario) play.get()[0]).isFor((Integer) play.get()[1]));
    }

    /**
     * The database of one transaction's log, with its faults.
     *
     * @param firstUrl for the first branch
     */
    private record LogDatabase(DataSource source, String firstUrl, Runnable blow, Runnable end) {
        LogDatabase(DataSource source, Runnable blow, Runnable end) {
            this(source, databases().url(0), blow, end);
        }

        /** In memory, until the pool's last connection is closed. */
        static LogDatabase embedded() {
            JdbcConnectionPool pool =
                    JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "sa", "");
            return new LogDatabase(pool, () -> {}, pool::dispose);
        }

        /** In a schema of its own. */
        static LogDatabase inFirstDatabase() {
            String schema = "log" + RUNS.incrementAndGet();
            String url = databases().url(0);
            Jdbi.create(url).useHandle(handle -> handle.execute("CREATE SCHEMA " + schema));
            if (!lastResourceOnMySql) {
                return new LogDatabase(new UrlDataSource(url + "&currentSchema=" + schema), () -> {}, () -> {});
            }
            // On MySQL, only a branch in the log's own schema decides.
            String own = url.replace("/db0?", "/" + schema + "?");
            Jdbi.create(own).useHandle(handle -> handle.execute("CREATE VIEW item AS SELECT id FROM db0.item"));
            return new LogDatabase(new UrlDataSource(own), own, () -> {}, () -> {});
        }

        static LogDatabase on(SqlServer server) {
            String url = server.createDatabase("log" + RUNS.incrementAndGet());
            Duration limit = Duration.ofSeconds(10);
            return new LogDatabase(new UrlDataSource(JdbcUrl.bounded(url, limit, limit)), () -> kill(server), () -> {});
        }
    }

    /** One transaction on its own log. */
    private static final class Play implements AutoCloseable {
        private final Scenario scenario;
        private final int branches;
        private final boolean awaitsRenewal;
        private final String gid = "run-" + RUNS.incrementAndGet() + "-";
        private final LogDatabase logDatabase;
        private final TxnLog log;
        private final Jdbi paid;
        private final FragileProcess process;
        private final Consumer<SqlServer> blow;
        private final CompletableFuture<Outcome<String>> answer = new CompletableFuture<>();
        private final @Nullable XaParticipant<String> participant;

        /** @param blow the fault of a server */
        Play(
                Scenario scenario,
                int branches,
                Point fatal,
                int occurrence,
                Consumer<SqlServer> blow,
                LogDatabase logDatabase) {
            this.blow = blow;
            this.logDatabase = logDatabase;
            this.log = SqlTxnLog.using(logDatabase.source());
            this.paid = Jdbi.create(logDatabase.source());
            paid.useHandle(handle -> handle.execute("CREATE TABLE paid (id VARCHAR(64) PRIMARY KEY)"));
            this.scenario = scenario;
            this.branches = branches;
            // A quick run would end before the first renewal of the lease.
            this.awaitsRenewal =
                    scenario == Scenario.LEFT_UNDECIDED || fatal.what().equals("TxnLog.renew");
            this.process = new FragileProcess(fatal, occurrence);
            this.participant = scenario.hasParticipant() ? openParticipant(branches - 1) : null;
        }

        private XaParticipant<String> openParticipant(int number) {
            return XaParticipant.<String>on(
                            CrashDatabases.database(number, databases().source(number)),
                            (handle, call, payload) -> handle.execute("INSERT INTO item VALUES (?)", payload),
                            bytes -> new String(bytes, StandardCharsets.UTF_8))
                    .asks(gid, LogInquiries.on(log))
                    .askEvery(Duration.ofMillis(100))
                    .open();
        }

        private XADataSource source(int number) {
            String url = number == 0 ? logDatabase.firstUrl() : databases().url(number);
            return XaSources.of(url);
        }

        /** How many branches are in the coordinator's own databases. */
        private int own() {
            return participant == null ? branches : branches - 1;
        }

        private TwoPhase open(String name, FragileProcess by) {
            BranchEndpoint unwilling = call -> CompletableFuture.completedStage(
                    call.operation() == Operation.TRY
                            ? new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today")
                            : new BranchReply.Done());
            TwoPhaseCoordinator.Builder builder = TwoPhaseCoordinator.builder()
                    .log(by.around(log, logDatabase.blow()))
                    .home(gid)
                    .name(name)
                    .lease(lease())
                    .callTimeout(Duration.ofSeconds(15))
                    .scanEvery(Duration.ofMillis(100))
                    .participant("unwilling", unwilling);
            if (participant != null) {
                builder.participant("elsewhere", by.reached(participant));
            }
            if (scenario == Scenario.COMMITTED_ALONE) {
                builder.onePhase();
            }
            for (int i = 0; i < own(); i++) {
                SqlServer server = databases().server(i);
                builder.database(CrashDatabases.database(i, by.around(source(i), () -> blow.accept(server))));
            }
            return builder.open();
        }

        void play() throws Exception {
            if (scenario.isLeft()) {
                leavePrepared();
            }
            TwoPhase coordinator = open();
            if (coordinator == null) {
                return;
            }
            if (!scenario.isLeft()) {
                run(coordinator);
            }
            awaitUnlessDead(() -> isSettled(coordinator));
            if (awaitsRenewal) {
                awaitUnlessDead(() -> process.passed().containsKey("TxnLog.renew answered"));
            }
            close(coordinator);
        }

        /** Starts the coordinator. Tries again if that fails, unless the process is dead. */
        private @Nullable TwoPhase open() {
            while (true) {
                try {
                    return open("mortal", process);
                } catch (RuntimeException e) {
                    if (process.isDead()) {
                        return null;
                    }
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            }
        }

        private void run(TwoPhase coordinator) throws InterruptedException {
            try {
                TwoPhaseCall call = coordinator.begin(gid);
                answer.complete(
                        scenario == Scenario.COMMITTED_WITH_LAST_RESOURCE
                                ? call.run(this::write, (connection, value) -> write(connection, "paid"))
                                : call.run(this::write));
            } catch (TxnException e) {
                answer.completeExceptionally(e);
            }
        }

        private String write(TwoPhaseTransaction tx) throws SQLException {
            for (int i = 0; i < own(); i++) {
                write(tx.connection("db" + i), "item");
            }
            if (participant != null) {
                tx.enlist(raw("elsewhere"), gid.getBytes(StandardCharsets.UTF_8));
            }
            if (scenario.isRefused()) {
                tx.enlist(raw("unwilling"), new byte[0]);
            }
            return "value";
        }

        private void write(Connection connection, String table) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + table + " VALUES ('" + gid + "')");
            }
        }

        private void close(TwoPhase coordinator) {
            try {
                coordinator.close();
            } catch (RuntimeException e) {
                // A dead process cannot close properly.
            }
        }

        private void leavePrepared() throws Exception {
            String dead = "dead/1";
            Instant deadline = log.now().plusSeconds(3600);
            List<TxnBranch> left = new ArrayList<>();
            for (int i = 0; i < branches; i++) {
                int number = i + 1;
                OpenDatabase database =
                        OpenDatabase.open(CrashDatabases.database(i, source(i)), StoredLogId.of(log, dead));
                XaBranch branch = database.begin(
                        connection ->
                                BranchXid.of(gid, Integer.toString(number), deadline, connection, number, gid, dead),
                        false);
                write(branch.lent(), "item");
                branch.end();
                branch.prepare();
                database.close();
                left.add(new TxnBranch(
                        branch.xid().branch(), "db" + i, branch.xid().payload()));
            }
            if (scenario == Scenario.LEFT_DECIDED) {
                log.decide(new TxnProposal(gid, Decision.COMMIT, deadline, dead, left));
            }
        }

        private boolean isSettled(TwoPhase coordinator) {
            try {
                return coordinator.unfinished(1).isEmpty() && prepared() == 0;
            } catch (TxnException e) {
                return false;
            }
        }

        /** The time that a server takes to stop and start does not count. */
        private void awaitUnlessDead(BooleanSupplier condition) throws InterruptedException {
            long began = System.nanoTime();
            while (!process.isDead() && !condition.getAsBoolean()) {
                if (process.isServerDown()) {
                    process.awaitServer();
                    began = System.nanoTime();
                }
                TooLate.check(began + maxWait().toNanos(), "%s: it ends", this);
                Patiently.pause(began);
            }
        }

        private int prepared() {
            return databases().prepared(gid);
        }

        /** Starts another coordinator, and waits until everything has ended. */
        Duration recover() throws Exception {
            process.die();
            process.awaitServer();
            long began = System.nanoTime();
            FragileProcess immortal = new FragileProcess(NOWHERE, 0);
            try (TwoPhase successor = open("successor", immortal)) {
                while (!isSettled(successor)) {
                    TooLate.check(
                            began + maxWait().toNanos(),
                            () -> this + ": " + prepared() + " prepared, unfinished " + successor.unfinished(1));
                    Patiently.pause(began);
                }
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                if (scenario == Scenario.COMMITTED_ALONE) {
                    assertThat(successor.resolve(gid).state().isCommit())
                            .as("%s: as its database says", this)
                            .isEqualTo(databases().written(gid, branches) == 1);
                }
                assertAllOrNothing();
                return took;
            }
        }

        private void assertAllOrNothing() throws SQLException {
            int written = databases().written(gid, branches);
            assertThat(written).as("%s: written", this).isIn(0, branches);
            boolean committed = written > 0;
            if (scenario == Scenario.COMMITTED_WITH_LAST_RESOURCE) {
                List<String> done = paid.withHandle(handle ->
                        handle.select("SELECT id FROM paid").mapTo(String.class).list());
                assertThat(done).as("%s: paid", this).hasSize(committed ? 1 : 0);
            }
            log.status(gid)
                    .ifPresent(status -> assertThat(status.state().isCommit())
                            .as("%s: in the log", this)
                            .isEqualTo(committed));
            if (answer.isDone() && !answer.isCompletedExceptionally()) {
                Outcome<String> told = answer.join();
                if (told instanceof Outcome.Committed || told instanceof Outcome.Aborted) {
                    assertThat(told instanceof Outcome.Committed)
                            .as("%s: answered %s", this, told)
                            .isEqualTo(committed);
                }
            }
            if (scenario.isLeft()) {
                assertThat(committed).as("%s", this).isEqualTo(scenario == Scenario.LEFT_DECIDED);
            }
        }

        FragileProcess process() {
            return process;
        }

        @Override
        public String toString() {
            return gid + ", " + scenario + " with " + branches + " branches";
        }

        @Override
        public void close() {
            if (participant != null) {
                participant.close();
            }
            logDatabase.end().run();
        }
    }

    static Set<String> passed(Scenario scenario, int branches) {
        return PASSED.computeIfAbsent(scenario + " " + branches, any -> unhurt(scenario, branches));
    }

    private static Set<String> unhurt(Scenario scenario, int branches) {
        try (Play play = new Play(scenario, branches, NOWHERE, 0, unhurt -> {}, logs.get())) {
            play.play();
            play.recover();
            return play.process().passed().keySet();
        } catch (Exception e) {
            throw new AssertionError(scenario + " with " + branches + " branches, where nobody dies", e);
        }
    }

    /** The points of all scenarios with that number of branches. */
    static Set<String> passed(int branches) {
        Set<String> passed = new HashSet<>();
        Stream.of(Scenario.values())
                .filter(scenario -> scenario.isFor(branches))
                .forEach(scenario -> passed.addAll(passed(scenario, branches)));
        return passed;
    }

    @ParameterizedTest
    @MethodSource("plays")
    void whereverSomethingDies_itIsAllOrNothing(Scenario scenario, int branches) throws Exception {
        Set<String> passed = passed(scenario, branches);
        List<Callable<Duration>> runs = new ArrayList<>();
        List<Point> points = scenario.points().stream()
                .filter(point -> passed.contains(point.key()))
                .toList();
        for (Point point : TestSize.everyNth(11, scenario, points)) {
            runs.add(() -> run(scenario, branches, point, 1, CrashCases::kill, logs));
            if (branches == MAX_BRANCHES && scenario.isAboutAll(point.what())) {
                runs.add(() -> run(scenario, branches, point, branches, CrashCases::kill, logs));
            }
        }
        Duration slowest = Crowd.share(runs, AT_ONCE, Duration.ofMinutes(8)).stream()
                .max(Duration::compareTo)
                .orElseThrow();
        System.out.printf(
                "Two-phase crashes: %s with %d branches, %d points, the slowest was over after %d ms, with leases of %d ms%n",
                scenario, branches, runs.size(), slowest.toMillis(), lease().toMillis());
    }

    @ParameterizedTest
    @MethodSource("branchesOnKilledServers")
    void wheneverAServerIsKilled_itIsAllOrNothing(int branches) throws Exception {
        wheneverAServerSuffers(CrashCases::kill, branches);
    }

    /** A server's fault at any point does not split a transaction, whether its coordinator lives or has died. */
    static void wheneverAServerSuffers(Consumer<SqlServer> blow, int branches) throws Exception {
        for (boolean after : TestSize.everyNth(2, 1, List.of(false, true))) {
            wheneverAServerSuffers(blow, branches, after);
        }
    }

    /** The same, but only before the call or only after it. */
    static void wheneverAServerSuffers(Consumer<SqlServer> blow, int branches, boolean after) throws Exception {
        suffers(Scenario.COMMITTED, branches, new Point("XAResource.prepare", after, Victim.SERVER), blow);
        suffers(Scenario.COMMITTED, branches, new Point("XAResource.commit", after, Victim.SERVER), blow);
        suffers(Scenario.COMMITTED_ALONE, 1, new Point("XAResource.commit", after, Victim.SERVER), blow);
        suffers(Scenario.REFUSED, branches, new Point("XAResource.rollback", after, Victim.SERVER), blow);
        suffers(Scenario.LEFT_DECIDED, branches, new Point("XAResource.commit", after, Victim.SERVER), blow);
        suffers(Scenario.LEFT_UNDECIDED, branches, new Point("XAResource.rollback", after, Victim.SERVER), blow);
    }

    /** The same for a fault during which the call stays unanswered. */
    static void wheneverAServerHangs(Consumer<SqlServer> blow, int branches) throws Exception {
        suffers(Scenario.COMMITTED, branches, new Point("XAResource.prepare", false, Victim.HANGING_SERVER), blow);
        suffers(Scenario.COMMITTED, branches, new Point("XAResource.commit", false, Victim.HANGING_SERVER), blow);
        suffers(Scenario.REFUSED, branches, new Point("XAResource.rollback", false, Victim.HANGING_SERVER), blow);
        suffers(Scenario.LEFT_DECIDED, branches, new Point("XAResource.commit", false, Victim.HANGING_SERVER), blow);
        suffers(
                Scenario.LEFT_UNDECIDED,
                branches,
                new Point("XAResource.rollback", false, Victim.HANGING_SERVER),
                blow);
    }

    /**
     * Killing the log's server does not split a transaction. The server is killed once at each call to it, in the first
     * scenario that makes that call.
     */
    static void wheneverTheServerOfTheLogIsKilled(SqlServer server, int branches) throws Exception {
        int kills = 0;
        List<Point> points = FragileProcess.all().stream()
                .filter(any -> any.what().startsWith("TxnLog."))
                .map(any -> new Point(any.what(), any.after(), Victim.SERVER))
                .distinct()
                .toList();
        for (Point point : TestSize.everyNth(5, 0, points)) {
            for (Scenario scenario : Scenario.values()) {
                if (scenario.isFor(branches) && passed(scenario, branches).contains(point.key())) {
                    run(scenario, branches, point, 1, unhurt -> {}, () -> LogDatabase.on(server));
                    kills++;
                    break;
                }
            }
        }
        System.out.printf("Two-phase commits: the log's server was killed at %d points%n", kills);
        assertThat(kills).isPositive();
    }

    static void suffers(Scenario scenario, int branches, Point point, Consumer<SqlServer> blow) throws Exception {
        assertThat(run(scenario, branches, point, 1, blow, logs))
                .as("%s, %s", scenario, point)
                .isPositive();
    }

    private static Duration run(
            Scenario scenario,
            int branches,
            Point point,
            int occurrence,
            Consumer<SqlServer> blow,
            Supplier<LogDatabase> logDatabase)
            throws Exception {
        for (int attempt = 1; attempt <= 3; attempt++) {
            try (Play play = new Play(scenario, branches, point, occurrence, blow, logDatabase.get())) {
                play.play();
                Duration took = play.recover();
                if (play.process().hasFired()) {
                    return took;
                }
            } catch (TooLate e) {
                throw new TooLate(scenario + " with " + branches + " branches, at " + point + ": " + e.getMessage(), e);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(scenario + " with " + branches + " branches, at " + point, e);
            }
        }
        MissedPoint.allow(scenario + ", " + point, point.key(), () -> unhurt(scenario, branches));
        return Duration.ZERO;
    }
}
