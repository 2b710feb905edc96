package io.coordkit.txn.core;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.CrashPoint.Moment;
import io.coordkit.txn.core.CrashPoint.Victim;
import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/**
 * One transaction with its log, its participant with a database, and coordinators that come and go. A scenario plays on
 * it. Then {@link #recover} starts a process in which nothing dies, and finishes the transaction.
 */
final class SimulatedCluster implements AutoCloseable {
    static final String GID = "gid";
    static final Duration LEASE = Duration.ofSeconds(2);

    private static final Duration MAX_WAIT = LEASE.multipliedBy(20);
    private static final byte[] WILLING = "payload".getBytes(StandardCharsets.UTF_8);
    private static final byte[] UNWILLING = SimulatedParticipant.REFUSED.getBytes(StandardCharsets.UTF_8);

    private final CrashPoint fatal;
    private final LogStore store;
    private final int branches;
    private final JdbcConnectionPool database;
    /** Keeps the database in memory from disappearing with its last connection. */
    private final Handle databaseStays;

    private final SimulatedProcess process;
    private final List<SimulatedProcess> earlier = new ArrayList<>();
    private final SimulatedParticipant participant;
    private final List<Runnable> closers = new ArrayList<>();
    private final CompletableFuture<Outcome<String>> answer = new CompletableFuture<>();
    /** The results that the body of the transaction has got. */
    private final Queue<String> seen = new ConcurrentLinkedQueue<>();

    private final AtomicInteger openQuestions = new AtomicInteger();

    private volatile boolean losesQuestions;
    private volatile InquiryEndpoint home = any -> CompletableFuture.failedStage(new IllegalStateException("not yet"));
    private volatile @Nullable Operation cut;
    private @Nullable TxnLog log;

    /** The storage of the log, which survives its processes. */
    interface LogStore {
        /** Opens the log in a process that may die while it appends. */
        TxnLog open(SimulatedProcess process);

        /** The log's machine dies, with all its processes. */
        void crash(Moment moment);
    }

    /**
     * @param occurrence the number of the pass at which something dies; 0 for never
     * @param url of the participants' database, on H2
     * @param store creates the log's storage, given the database
     */
    SimulatedCluster(CrashPoint fatal, int occurrence, String url, Function<DataSource, LogStore> store, int branches) {
        this.fatal = fatal;
        this.database = JdbcConnectionPool.create(url + ";WRITE_DELAY=0", "sa", "");
        this.databaseStays = Jdbi.create(database).open();
        this.store = store.apply(database);
        this.branches = branches;
        database.setMaxConnections(20);
        try (TxnLog before = this.store.open(new SimulatedProcess(fatal, 0, any -> {}))) {
            StoredLogId.of(before, "test/1"); // so that the first decision that passes is the transaction's
        }
        this.process = new SimulatedProcess(fatal, occurrence, this::strike);
        this.participant = new SimulatedParticipant(
                database,
                this::ask,
                (operation, moment) ->
                        process.passes(CrashPoint.what(operation), moment) && fatal.victim() != Victim.COORDINATOR);
        Jdbi.create(database)
                .useHandle(handle -> handle.execute("CREATE TABLE IF NOT EXISTS orders (gid VARCHAR(64) NOT NULL)"));
    }

    private CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        openQuestions.incrementAndGet();
        return CompletableFuture.completedStage(inquiry)
                .thenCompose(question -> losesQuestions
                        ? CompletableFuture.<InquiryReply>failedStage(new TxnException("The question is lost", null))
                        : home.ask(question))
                .whenComplete((reply, failure) -> openQuestions.decrementAndGet());
    }

    private void strike(Victim victim) {
        if (victim == Victim.PARTICIPANT) {
            participant.die();
        } else if (victim == Victim.DATABASE) {
            participant.databaseDies();
        }
    }

    /** The process under test opens its log. */
    void openLog() {
        try {
            log = open(process);
            home = process.around(InquiryEndpoint.class, inquiries(around(process)));
        } catch (BackendUnreachableException e) {
            if (process.isDead()) {
                throw new Died(e);
            }
            throw e;
        }
    }

    private TxnLog open() {
        return Objects.requireNonNull(log, "the log is not open");
    }

    private TxnLog open(SimulatedProcess by) {
        TxnLog next = store.open(by);
        closers.add(0, next::close);
        return next;
    }

    private InquiryEndpoint inquiries(TxnLog on) {
        InquiryEndpoint endpoint = LogInquiries.on(on);
        closers.add(0, endpoint::close);
        return endpoint;
    }

    private TxnLog around(SimulatedProcess by) {
        return open() instanceof TransactionalLog inDatabase
                ? by.around(TransactionalLog.class, inDatabase)
                : by.around(TxnLog.class, open());
    }

    SimulatedProcess process() {
        return process;
    }

    /** The log as the process under test sees it. */
    TxnLog log() {
        return around(process);
    }

    /** The coordinator of the process under test. Tries again if it cannot start, unless the process is dead. */
    Tcc coordinator() {
        return asking(() -> coordinator("first", process, 100_000));
    }

    /** The same with a coordinator that gives up soon. */
    Tcc coordinatorWithShortTimeout() {
        return asking(() -> coordinator("first", process, 2));
    }

    /** A coordinator in a process in which nothing dies by itself. */
    Tcc before() {
        SimulatedProcess by = new SimulatedProcess(fatal, 0, this::strike);
        earlier.add(by);
        return coordinator("before", by, 100_000);
    }

    /** Tries all branches in a process that then dies. */
    void dieBeforeTheDecision() {
        CrashPoint decision = new CrashPoint("TxnLog.decide", Moment.NOT_SENT, Victim.COORDINATOR);
        SimulatedProcess mortal = new SimulatedProcess(decision, 1, this::strike);
        begin(coordinator("before", mortal, 100_000), branches, 0, Duration.ofSeconds(10));
        await("it is dead", mortal::isDead);
        store.crash(Moment.NOT_SENT);
        openLog();
    }

    private Tcc coordinator(String name, SimulatedProcess by, int maxAttempts) {
        BranchEndpoint wire = by.wire(participant, operation -> operation == cut);
        Tcc tcc = TccCoordinator.builder()
                .log(around(by))
                .name(name)
                .lease(LEASE)
                .callTimeout(Duration.ofSeconds(1))
                .maxAttempts(maxAttempts)
                .awaitPhase2(Duration.ZERO) // so that the caller knows the outcome before a crash in phase two
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(10), Duration.ofMillis(50)))
                .participant("participant", wire)
                .open();
        closers.add(0, tcc::close);
        return tcc;
    }

    /** From now on, that operation does not reach the participant. Null repairs the link. */
    void cut(@Nullable Operation operation) {
        cut = operation;
    }

    void run(Tcc tcc) {
        run(tcc, 0, Duration.ofSeconds(10));
    }

    /**
     * Runs the transaction and waits until it is answered or the process is dead.
     *
     * @param unwilling how many more branches refuse their try
     */
    void run(Tcc tcc, int unwilling, Duration timeout) {
        begin(tcc, branches, unwilling, timeout);
        await("it is answered", answer::isDone);
    }

    private void begin(Tcc tcc, int willing, int unwilling, Duration timeout) {
        spawn(() -> tcc.begin(GID).timeout(timeout).run(tx -> {
            for (int i = 0; i < willing + unwilling; i++) {
                tx.enlist(raw("participant"), i < willing ? WILLING : UNWILLING);
            }
            return "value";
        }));
    }

    /**
     * Runs the transaction with tries inside its body. Each one gets the result of the one before as its request.
     *
     * @param refused whether one more branch refuses its try
     */
    void runCalls(Tcc tcc, boolean refused) {
        spawn(() -> tcc.begin(GID).run(tx -> {
            String request = "payload";
            for (int i = 0; i < branches; i++) {
                request = tx.call(SimulatedParticipant.TYPE, request);
                seen.add(request);
            }
            return refused ? tx.call(SimulatedParticipant.TYPE, SimulatedParticipant.REFUSED) : request;
        }));
        await("it is answered", answer::isDone);
    }

    /** The same as {@link #run(Tcc)}, with an order that is written together with the decision. */
    void runWithWork(Tcc tcc) {
        String work = "TransactionalLog.decide";
        spawn(() -> tcc.begin(GID)
                .run(
                        tx -> {
                            for (int i = 0; i < branches; i++) {
                                tx.enlist(raw("participant"), WILLING);
                            }
                            return "value";
                        },
                        (connection, value) -> {
                            try (Statement statement = connection.createStatement()) {
                                statement.execute("INSERT INTO orders VALUES ('" + GID + "')");
                            }
                            if (process.passes(work, Moment.INSIDE)) {
                                throw new IllegalStateException("died as it worked");
                            }
                        }));
        await("it is answered", answer::isDone);
    }

    /** Waits for an answer. */
    @FunctionalInterface
    private interface Run {
        Outcome<String> call() throws InterruptedException;
    }

    /** The outcome of the transaction, when there is one. */
    CompletableFuture<Outcome<String>> answer() {
        return answer;
    }

    private void spawn(Run run) {
        Thread thread = new Thread(
                () -> {
                    try {
                        answer.complete(withLease(run));
                    } catch (RuntimeException | InterruptedException e) {
                        answer.completeExceptionally(e);
                    }
                },
                "caller");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Runs the transaction. On a slow machine the coordinator may have lost its short lease, and begins no transaction.
     * Then tries again.
     */
    private static Outcome<String> withLease(Run run) throws InterruptedException {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return run.call();
            } catch (LogUnavailableException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                Thread.sleep(20);
            }
        }
    }

    /** Repeats a question until it is answered, unless the process is dead. */
    <T> T asking(Supplier<T> question) {
        for (int attempt = 1; ; attempt++) {
            try {
                return question.get();
            } catch (TxnException e) {
                if (process.isDead()) {
                    throw new Died(e);
                }
                if (attempt == 3) {
                    throw e;
                }
            }
        }
    }

    /** The process under test is dead: the scenario is over. */
    static final class Died extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Died(@Nullable Throwable cause) {
            super(cause);
        }
    }

    void await(String what, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (process.isDead()) {
                throw new Died(null);
            }
            TooLate.check(began + MAX_WAIT.toNanos(), "%s: %s", fatal, what);
            Patiently.pause(began);
        }
    }

    Optional<TxnStatus> status() {
        return asking(() -> open().status(GID));
    }

    /** Waits until the transaction needs attention. It may also be finished, if the fault has changed its course. */
    void awaitGivenUp(Tcc tcc) {
        await(
                "it is given up",
                () -> !asking(() -> tcc.admin().needingAttention(1)).isEmpty()
                        || status().filter(status -> status.state().isFinished())
                                .isPresent());
    }

    /**
     * Waits until every branch has acknowledged and the log has recorded it. Retries the transaction if it needed
     * attention.
     */
    void awaitFinished(Tcc tcc) {
        await("it is finished", () -> {
            Optional<TxnStatus> status = status();
            if (status.filter(TxnStatus::needsAttention).isPresent()) {
                asking(() -> tcc.admin().retry(GID));
            }
            return status.filter(known -> known.state().isFinished()).isPresent();
        });
    }

    void awaitNothingReserved() {
        await("nothing is reserved", () -> !participant.holdsReservations());
    }

    /**
     * Kills the process, if it is still alive, and starts another. Waits until nothing is open any more. Checks that
     * the transaction is all or nothing, and as it was answered.
     *
     * @return how long the recovery took
     */
    Duration recover() {
        process.awaitReturns();
        process.die();
        earlier.forEach(SimulatedProcess::die); // for the machine that they are on dies
        cut = null;
        long began = System.nanoTime();
        store.crash(fatal.moment());
        SimulatedProcess immortal = new SimulatedProcess(fatal, 0, this::strike);
        log = open(immortal);
        home = inquiries(open());
        Tcc successor = coordinator("successor", immortal, 100_000);
        while (participant.holdsReservations() || !successor.unfinished(1).isEmpty()) {
            successor
                    .admin()
                    .needingAttention(1)
                    .forEach(status -> successor.admin().retry(status.gid()));
            TooLate.check(began + MAX_WAIT.toNanos(), () -> fatal + ": " + successor.unfinished(1));
            Patiently.pause(began);
        }
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        assertAllOrNothing();
        return took;
    }

    /**
     * Waits until no participant asks for the outcome any more. If the log has forgotten the transaction when a late
     * question arrives, it writes an abort. Real logs keep transactions for longer than questions take.
     */
    void awaitNoQuestion() {
        awaitNothingReserved();
        losesQuestions = isCommitted(); // a participant may have read its row before the confirm, and ask later
        await("no question is open", () -> openQuestions.get() == 0);
        assertLogAgrees();
    }

    /** Whether the branches are confirmed. */
    boolean isCommitted() {
        return participant.effects(GID, Operation.CONFIRM) > 0;
    }

    private void assertLogAgrees() {
        status().ifPresent(status -> assertThat(status.state().isCommit())
                .as("%s: in the log is %s", fatal, status)
                .isEqualTo(isCommitted()));
    }

    private void assertAllOrNothing() {
        int tries = participant.effects(GID, Operation.TRY);
        int confirms = participant.effects(GID, Operation.CONFIRM);
        int cancels = participant.effects(GID, Operation.CANCEL);
        boolean committed = isCommitted();
        assertThat(confirms).as("%s: confirms", fatal).isEqualTo(committed ? branches : 0);
        assertThat(cancels).as("%s: cancels of %s tries", fatal, tries).isEqualTo(committed ? 0 : tries);
        assertThat(participant.results(GID))
                .as("%s: results", fatal)
                .hasSize(tries)
                .containsAll(seen);
        assertLogAgrees();
        if (answer.isDone() && !answer.isCompletedExceptionally()) {
            Outcome<String> told = answer.join();
            boolean definite = told instanceof Outcome.Committed || told instanceof Outcome.Aborted;
            assertThat(definite ? told instanceof Outcome.Committed : committed)
                    .as("%s: answered %s", fatal, told)
                    .isEqualTo(committed);
        }
        if (open() instanceof TransactionalLog) {
            int orders = Jdbi.create(database)
                    .withHandle(handle -> handle.createQuery("SELECT COUNT(*) FROM orders")
                            .mapTo(Integer.class)
                            .one());
            assertThat(orders).as("%s: orders", fatal).isEqualTo(committed ? 1 : 0);
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        participant.close();
        shutDown();
        database.dispose();
    }

    /** Does not wait for the users of the database, because its files may be deleted next. */
    private void shutDown() {
        try (Statement statement = databaseStays.getConnection().createStatement()) {
            statement.execute("SHUTDOWN");
        } catch (SQLException e) {
            throw new IllegalStateException("The participants' database does not shut down", e);
        }
    }
}
