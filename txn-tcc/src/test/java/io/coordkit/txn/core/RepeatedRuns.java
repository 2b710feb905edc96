package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.core.CrashPoint.Moment;
import io.coordkit.txn.core.CrashPoint.Victim;
import io.coordkit.txn.core.SimulatedParticipant.Effect;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.tcc.TccCoordinator;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Runs one gid three times, on two logs that have the same name. A seed chooses the log, the participants, the order
 * and the requests of each run. The first run may die before its decision, and the later ones die at the given point.
 * The seed does not fix the timing of threads.
 */
final class RepeatedRuns implements AutoCloseable {
    private static final String WRONG_EFFECTS = "the effects differ from the committed branches";
    private static final String GID = "order";
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final CrashPoint UNDECIDED = new CrashPoint("TxnLog.decide", Moment.NOT_SENT, Victim.COORDINATOR);

    private final CrashPoint fatal;
    private final RandomGenerator random;
    private final SimulatedServices services;
    private final List<TxnLog> logs = new ArrayList<>();
    private final List<InquiryEndpoint> inquiries = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final StringBuilder story = new StringBuilder();
    private volatile SimulatedProcess process;

    /** If the logs always answered, most gids would be aborted before they run again. */
    private volatile boolean logsAnswer;

    private record Step(String participant, String request, boolean isCalled) {}

    private record Run(TxnLog log, SimulatedProcess process, FutureTask<Outcome<List<String>>> outcome) {}

    private RepeatedRuns(long seed, CrashPoint fatal) {
        this.fatal = fatal;
        this.random = new SplittableRandom(seed);
        this.process = new SimulatedProcess(fatal, 0, victim -> {});
        this.services = new SimulatedServices(this::ask, this::diesInside);
        story.append("seed ").append(seed).append(", ").append(fatal);
        for (int i = 0; i < 2; i++) {
            TxnLog log = SqlTxnLog.using(services.database());
            log.decide(new TxnProposal(
                    TxnEntry.IDENTITY, Decision.abort("log" + i), log.now().plusSeconds(3600), "test/1", List.of()));
            logs.add(log);
            inquiries.add(LogInquiries.on(log));
        }
    }

    /** Plays the runs, lets everything finish, and checks the effects. Returns whether the point was reached. */
    static boolean play(long seed, CrashPoint fatal) throws InterruptedException {
        try (RepeatedRuns shop = new RepeatedRuns(seed, fatal)) {
            shop.runAll();
            shop.recover();
            shop.check();
            return shop.runs.stream().skip(1).anyMatch(run -> run.process().hasFired());
        }
    }

    private boolean diesInside(Operation operation, Moment moment) {
        return process.passes(CrashPoint.what(operation), moment) && fatal.victim() != Victim.COORDINATOR;
    }

    /** Each log rejects the outcome queries about the other one. */
    private CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        if (!logsAnswer) {
            return CompletableFuture.completedStage(new InquiryReply.Undecided());
        }
        InquiryEndpoint both = same -> inquiries
                .get(0)
                .ask(same)
                .exceptionallyCompose(other -> inquiries.get(1).ask(same));
        return (process.isDead() ? both : process.around(InquiryEndpoint.class, both)).ask(inquiry);
    }

    private void runAll() {
        logsAnswer = random.nextInt(4) == 0;
        List<Step> path =
                Stream.generate(this::step).limit(1 + random.nextInt(3)).toList();
        run(0, path, new SimulatedProcess(UNDECIDED, random.nextInt(4) == 0 ? 0 : 1, services::strike));
        for (int i = 0; i < 2; i++) {
            path = varied(path);
            run(random.nextInt(3) / 2, path, new SimulatedProcess(fatal, 1 + random.nextInt(3) / 2, services::strike));
        }
    }

    private Step step() {
        return new Step(any(SimulatedServices.NAMES), any(SimulatedServices.REQUESTS), random.nextBoolean());
    }

    private String any(List<String> texts) {
        return texts.get(random.nextInt(texts.size()));
    }

    private List<Step> varied(List<Step> path) {
        List<Step> next = new ArrayList<>(path);
        int index = random.nextInt(path.size());
        Step old = path.get(index);
        switch (random.nextInt(6)) {
            case 0, 1 -> next.set(index, new Step(any(SimulatedServices.NAMES), old.request(), old.isCalled()));
            case 2 ->
                next.set(index, new Step(old.participant(), old.request().equals("a") ? "b" : "a", old.isCalled()));
            case 3 -> Collections.rotate(next, 1);
            case 4 -> next.add(index, step());
            default -> {} // the same path again
        }
        return next;
    }

    private void run(int log, List<Step> path, SimulatedProcess by) {
        story.append("\n log ").append(log).append(": ").append(path);

        Tcc tcc = coordinator(by.around(TxnLog.class, logs.get(log)), by.wire(services.endpoint(), operation -> false));
        process = by; // only now, because a late call of an earlier run could kill it during its start
        FutureTask<Outcome<List<String>>> outcome =
                new FutureTask<>(() -> tcc.begin(GID).run(tx -> follow(path, tx)));
        runs.add(new Run(logs.get(log), by, outcome));
        Thread caller = new Thread(outcome, "caller");
        caller.setDaemon(true);
        caller.start();
        Patiently.await("an answer: " + story, MAX_WAIT, () -> outcome.isDone() || by.isDead());
    }

    private static List<String> follow(List<Step> path, TccTransaction tx) {
        List<String> results = new ArrayList<>();
        for (Step step : path) {
            ParticipantType<String, String> type = SimulatedServices.type(step.participant());
            if (step.isCalled()) {
                results.add(tx.call(type, step.request()));
            } else {
                tx.enlist(type, step.request());
            }
        }
        return results;
    }

    private Tcc coordinator(TxnLog log, BranchEndpoint participants) {
        var builder = TccCoordinator.builder()
                .log(log)
                .lease(SimulatedCluster.LEASE)
                .maxAttempts(100_000)
                .awaitPhase2(Duration.ZERO) // so that a run overlaps the second phase of the one before
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(20), Duration.ofMillis(200)));
        SimulatedServices.NAMES.forEach(name -> builder.participant(name, participants));
        Tcc tcc = builder.open();
        closers.push(tcc::close);
        return tcc;
    }

    private void recover() {
        logsAnswer = true;
        logs.forEach(log -> coordinator(log, services.endpoint()));
        Patiently.await(
                "everything has ended: " + story,
                MAX_WAIT,
                () -> logs.stream().allMatch(log -> log.unfinished(1).isEmpty())
                        && !services.holdReservations()
                        && isBalanced());
    }

    /** A try may still be on its way when nothing is reserved, so this is a condition to wait for. */
    private boolean isBalanced() {
        List<Effect> ended = new ArrayList<>(services.effects(Operation.CONFIRM));
        ended.addAll(services.effects(Operation.CANCEL));
        List<Effect> tried = services.effects(Operation.TRY);
        assertThat(ended).as("%s", story).doesNotHaveDuplicates().isSubsetOf(tried);
        return ended.containsAll(tried);
    }

    private void check() throws InterruptedException {
        List<Effect> confirmed = services.effects(Operation.CONFIRM);
        List<String> committed = logs.stream()
                .flatMap(log -> commit(log).stream())
                .flatMap(entry -> entry.branches().stream())
                .map(branch -> branch.participant() + " " + branch.id() + " "
                        + new String(branch.payload().toByteArray(), StandardCharsets.UTF_8))
                .toList();
        assertThat(confirmed)
                .as("%s: %s", WRONG_EFFECTS, story)
                .extracting(Effect::work)
                .containsExactlyInAnyOrderElementsOf(committed);
        for (Run run : runs) {
            Outcome<List<String>> told = told(run).orElse(null);
            if (told instanceof Outcome.Committed<List<String>> done) {
                assertThat(commit(run.log())).as("%s", story).isPresent();
                assertThat(done.value())
                        .as("results: %s", story)
                        .isSubsetOf(confirmed.stream().map(Effect::result).toList());
            } else if (told instanceof Outcome.Aborted) {
                assertThat(commit(run.log())).as("%s", story).isEmpty();
            }
        }
    }

    private static Optional<TxnRecord> commit(TxnLog log) {
        return log.find(GID).filter(entry -> entry.state().isCommit());
    }

    private Optional<Outcome<List<String>>> told(Run run) throws InterruptedException {
        try {
            return run.outcome().isDone() ? Optional.of(run.outcome().get()) : Optional.empty();
        } catch (ExecutionException e) {
            // The caller in a dead process runs on, and every method of its log throws. On a slow machine, a living
            // coordinator can lose its short lease.
            assertThat(e)
                    .as("%s", story)
                    .cause()
                    .satisfiesAnyOf(
                            cause -> assertThat(cause).hasMessageStartingWith("The process is dead"),
                            cause -> assertThat(cause).isInstanceOf(LogUnavailableException.class),
                            cause -> {
                                assertThat(cause)
                                        .isInstanceOfAny(ReusedGidException.class, AlreadyCommittedException.class);
                                assertThat(commit(run.log())).isPresent();
                            });
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        inquiries.forEach(InquiryEndpoint::close);
        logs.forEach(TxnLog::close);
        services.close();
    }
}
