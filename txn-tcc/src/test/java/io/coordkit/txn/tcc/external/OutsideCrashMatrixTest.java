package io.coordkit.txn.tcc.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.external.OutsideCrash.Step;
import io.coordkit.txn.tcc.external.OutsideCrash.Victim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The coordinator, the participant or both die before and after each step of a payment. New processes take over, and
 * the customer sends the order again. The customer then has paid once if the log says commit, and otherwise not at all.
 * No authorisation is open.
 */
@Tag("extended")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("slow")
class OutsideCrashMatrixTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String GID = "order-1";

    private enum Course {
        COMMITS,
        ABORTS,
        IS_DECLINED
    }

    @Test
    void whoeverDiesWherever_nobodyPaysTwice_andNothingStaysOpen() throws Exception {
        List<Callable<Boolean>> all = new ArrayList<>();
        for (boolean remembersCancels : List.of(true, false)) {
            for (Course course : Course.values()) {
                for (Step step : Step.values()) {
                    boolean callsNoCancel = course == Course.IS_DECLINED && !remembersCancels;
                    if (callsNoCancel && (step == Step.SERVICE_END || step == Step.COMMIT_END)) {
                        continue;
                    }
                    for (boolean isAfter : List.of(false, true)) {
                        for (Victim victim : Victim.values()) {
                            all.add(() -> new Run(remembersCancels, course, new OutsideCrash(step, isAfter, victim))
                                    .playAndClose());
                        }
                    }
                }
            }
        }
        // Seven has no common divisor with the sizes of the loops, so each kind of case is among the chosen ones.
        assertThat(Crowd.share(TestSize.everyNth(7, 0, all), 8, Duration.ofMinutes(15)))
                .as("whether the customer has paid")
                .contains(true, false);
    }

    private static final class Run {
        private final Deque<AutoCloseable> opened = new ArrayDeque<>();
        private final Queue<CompletableFuture<?>> calls = new ConcurrentLinkedQueue<>();
        private final Queue<CompletableFuture<?>> answers = new ConcurrentLinkedQueue<>();
        private final DataSource database = own(OutsideDatabase.open(OutsideDatabase.h2(), 6));
        private final TxnLog log = own(SqlTxnLog.using(database));
        private final InquiryEndpoint inquiries = own(LogInquiries.on(log));
        private final PaymentService service;
        private final Course course;
        private final OutsideCrash crash;
        private final GuardedParticipant first;
        private volatile GuardedParticipant current;

        Run(boolean remembersCancels, Course course, OutsideCrash crash) {
            this.service = new PaymentService(remembersCancels);
            this.course = course;
            this.crash = crash;
            service.decline(course == Course.IS_DECLINED);
            service.use((operation, isAnswer) ->
                    crash.passService(operation == Operation.TRY ? Step.SERVICE_TRY : Step.SERVICE_END, isAnswer));
            first = participant(crash.mortal(database));
            current = first;
        }

        boolean playAndClose() throws Exception {
            try {
                return play();
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        course + ", " + crash + ", remembers cancels: " + service.remembersCancels(), e);
            } finally {
                crash.deliverLateRequest();
                for (AutoCloseable each : opened) {
                    each.close();
                }
            }
        }

        private boolean play() throws Exception {
            Tcc dying = coordinator(crash.mortal(log, GID), new Wire(true));
            FutureTask<Outcome<String>> order = new FutureTask<>(() -> order(dying));
            new Thread(order).start();
            opened.push(() -> order.cancel(true));
            Patiently.await("the crash", LONG, crash::hasHappened);

            if (crash.isParticipantDead()) {
                answers.forEach(
                        answer -> answer.completeExceptionally(new TxnException("the connection is cut", null)));
                current = participant(database);
            } else {
                awaitCalls();
            }
            Tcc alive = dying;
            if (crash.isCoordinatorDead()) {
                log.leave(crash.coordinator()); // as the end of its lease does
                alive = coordinator(log, new Wire(false));
            } else {
                assertThat(order.get(1, TimeUnit.MINUTES) instanceof Outcome.Committed)
                        .as("committed")
                        .isEqualTo(course == Course.COMMITS);
            }
            awaitEnd();
            crash.deliverLateRequest();
            awaitCalls();
            hasPaid();

            order(alive);
            awaitEnd();
            return hasPaid();
        }

        private Outcome<String> order(Tcc tcc) throws InterruptedException {
            try {
                return tcc.begin(GID).timeout(Duration.ofMinutes(5)).run(tx -> {
                    String id = tx.call(PaymentSteps.TYPE, "order");
                    if (course == Course.ABORTS) {
                        throw new IllegalStateException("out of stock");
                    }
                    return id;
                });
            } catch (IllegalStateException e) {
                return new Outcome.Aborted<>(GID, "out of stock");
            }
        }

        private void awaitCalls() {
            Patiently.await("all calls have ended", LONG, () -> calls.stream().allMatch(CompletableFuture::isDone));
        }

        private void awaitEnd() {
            Patiently.await(
                    "the transaction has ended",
                    LONG,
                    () -> log.unfinished(1).isEmpty() && current.reservations(1).isEmpty());
        }

        private boolean hasPaid() {
            boolean committed =
                    log.find(GID).filter(found -> found.state().isCommit()).isPresent();
            assertThat(service.payments()).as("payments").isEqualTo(committed ? 1 : 0);
            assertThat(service.openAuthorisations()).as("open authorisations").isZero();
            return committed;
        }

        /** Learns no outcome before the crash, so that the transaction passes all steps. */
        private GuardedParticipant participant(DataSource source) {
            return own(PaymentSteps.participant(source, service, Duration.ofDays(1))
                    .reservationTtl(Duration.ofMillis(400))
                    .asks(
                            "default",
                            inquiry -> crash.hasHappened()
                                    ? inquiries.ask(inquiry)
                                    : CompletableFuture.completedStage(new InquiryReply.Undecided()))
                    .open());
        }

        private Tcc coordinator(TxnLog ownLog, Wire wire) {
            return own(TccCoordinator.builder()
                    .log(ownLog)
                    .lease(LONG)
                    .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(50), Duration.ofSeconds(1)))
                    .participant("payments", wire)
                    .open());
        }

        private <T extends AutoCloseable> T own(T resource) {
            opened.push(resource);
            return resource;
        }

        /** The network between a coordinator and the participant. */
        private final class Wire implements BranchEndpoint {
            private final boolean isOfFirst;

            Wire(boolean isOfFirst) {
                this.isOfFirst = isOfFirst;
            }

            @Override
            public CompletionStage<BranchReply> call(BranchCall call) {
                return send(Step.CALL_END, participant -> participant.call(call));
            }

            @Override
            public CompletionStage<TryReply> tryForResult(BranchCall call) {
                return send(Step.CALL_TRY, participant -> participant.tryForResult(call));
            }

            private <T> CompletionStage<T> send(Step step, Function<BranchEndpoint, CompletionStage<T>> call) {
                GuardedParticipant target = current;
                pass(step, false, target);
                CompletableFuture<T> answer = new CompletableFuture<>();
                CompletableFuture<Boolean> ended = new CompletableFuture<>();
                calls.add(ended);
                answers.add(answer);
                call.apply(target).whenComplete((reply, failure) -> {
                    ended.complete(true);
                    if (failure == null) {
                        answer.complete(reply);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
                return answer.thenApply(reply -> {
                    pass(step, true, target);
                    return reply;
                });
            }

            private void pass(Step step, boolean isAfter, GuardedParticipant target) {
                crash.pass(step, isAfter);
                if (isOfFirst) {
                    crash.requireCoordinator();
                }
                if (target.equals(first) && crash.isParticipantDead()) {
                    throw new TxnException("the participant is dead", null);
                }
            }
        }
    }
}
