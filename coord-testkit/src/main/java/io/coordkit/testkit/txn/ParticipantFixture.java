package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.txn.ParticipantContract.EarlyCommit;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The methods that the test of a participant overrides, and the calls that all rules share. Part of
 * {@link ParticipantContract}.
 */
abstract class ParticipantFixture {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    static final int ROUNDS = TestSize.of(12, 30);

    final String gid = "Contract-" + UUID.randomUUID();
    /** The answers to the participant's outcome queries, by the ID of the branch. */
    final Map<String, InquiryReply> outcomes = new ConcurrentHashMap<>();

    final Queue<Inquiry> inquiries = new ConcurrentLinkedQueue<>();
    volatile boolean failing;
    volatile boolean silent;
    volatile EarlyCommit earlyCommit = EarlyCommit.NONE;
    volatile boolean earlyCommitIsAsked;

    /** The results that tries were told to return, and the size of the next one. */
    final Queue<byte[]> returned = new ConcurrentLinkedQueue<>();

    volatile int resultSize = 16;

    /** The results that confirms and cancels have got. */
    final Queue<Optional<Payload>> received = new ConcurrentLinkedQueue<>();

    private final Instant deadline =
            InstantSource.system().instant().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.MILLIS);
    final TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, deadline);
    private final List<BranchEndpoint> opened = new ArrayList<>();

    /**
     * Opens the participant, and returns the endpoint that its coordinator calls.
     *
     * @param inquiries answers the participant's outcome queries about open reservations. The participant must use it
     *     for transactions from the log with the name {@code home}, and ask when a reservation is about one second old.
     */
    protected abstract BranchEndpoint openParticipant(InquiryEndpoint inquiries);

    /** How often the business code of the given operation has taken effect for the given branch. */
    protected abstract int effects(String gid, String branch, Operation operation);

    /** Whether the business code must throw an unchecked exception after its effect. */
    protected final boolean mustFail() {
        return failing;
    }

    /** Whether and how the business code must commit its database transaction after its effect. */
    protected final EarlyCommit mustCommitEarly() {
        earlyCommitIsAsked = true;
        return earlyCommit;
    }

    /** The result that the business code of a try must return. The bytes differ each time. */
    protected final byte[] nextResult() {
        byte[] result = new byte[resultSize];
        ThreadLocalRandom.current().nextBytes(result);
        returned.add(result);
        return result.clone();
    }

    /** The business code of a confirm or cancel must report the result that it has got, or null for none. */
    protected final void receivedResult(byte @Nullable [] result) {
        received.add(Optional.ofNullable(result).map(Payload::of));
    }

    /**
     * Locks the participant's data about the given branch, as another long transaction might do.
     *
     * @return a task that releases the lock
     */
    protected Runnable lock(String gid, String branch) {
        return abort("this test cannot lock a branch");
    }

    /** Override this together with {@link #openLockingParticipant} and {@link #holdLockOfSteps}. */
    protected boolean takesLocks() {
        return false;
    }

    /**
     * As {@link #openParticipant}, but all steps need one distributed lock, as with {@code locking}. A try waits for it
     * for a minute.
     */
    protected BranchEndpoint openLockingParticipant(InquiryEndpoint inquiries) {
        return abort("this participant takes no locks");
    }

    /**
     * Acquires the lock of {@link #openLockingParticipant}, as other code of the application might do.
     *
     * @return a task that releases the lock
     */
    protected Runnable holdLockOfSteps() throws InterruptedException {
        return abort("this participant takes no locks");
    }

    /**
     * Override this if the business code calls an external service. The rules about its transaction then do not apply.
     */
    protected boolean stepsRunInTransaction() {
        return true;
    }

    /** Whether the rule does not apply to this participant. If so, records that. */
    boolean lacksTransaction(String rule) {
        if (!stepsRunInTransaction()) {
            Conformance.notPromised(getClass(), "LOCAL_TRANSACTION", rule);
        }
        return !stepsRunInTransaction();
    }

    @BeforeEach
    final void open() {
        opened.add(openParticipant(this::answer));
    }

    /** Lets all further calls go to a participant with a lock. */
    void useLockingParticipant() {
        opened.add(0, openLockingParticipant(this::answer));
        opened.remove(1).close();
    }

    /** Calls the participant, and does not wait for its answer. */
    void send(String branch, Operation operation) {
        Payload payload = Payload.of("payload".getBytes(StandardCharsets.UTF_8));
        var _ = opened.get(0).call(new BranchCall(gid, branch, "participant", operation, 1, origin, payload, "why"));
    }

    private CompletionStage<InquiryReply> answer(Inquiry inquiry) {
        inquiries.add(inquiry);
        if (silent) {
            return CompletableFuture.failedStage(new IllegalStateException("the connection is cut"));
        }
        return CompletableFuture.completedStage(outcomes.getOrDefault(inquiry.branch(), new InquiryReply.Undecided()));
    }

    @AfterEach
    final void close() {
        opened.forEach(BranchEndpoint::close);
    }

    BranchReply call(Operation operation) throws Exception {
        return call(gid, "1", operation, 1, "payload");
    }

    /**
     * Calls the participant. Retries a call that it has given up after trying for a while, as a coordinator does. On a
     * slow machine, a paused thread can keep rows locked for so long.
     */
    BranchReply call(String id, String branch, Operation operation, long epoch, String payload) throws Exception {
        TxnOrigin from = new TxnOrigin("home", "coordinator/1", epoch, deadline);
        return deliver(BranchEndpoint::call, id, branch, operation, from, payload);
    }

    BranchReply callFrom(String home, String coordinator, long epoch, Operation operation) throws Exception {
        return deliver(
                BranchEndpoint::call,
                gid,
                "1",
                operation,
                new TxnOrigin(home, coordinator, epoch, deadline),
                "payload");
    }

    TryReply tryForResult(String branch, String payload) throws Exception {
        return deliver(BranchEndpoint::tryForResult, gid, branch, TRY, origin, payload);
    }

    private <T> T deliver(
            BiFunction<BranchEndpoint, BranchCall, CompletionStage<T>> method,
            String id,
            String branch,
            Operation operation,
            TxnOrigin from,
            String payload)
            throws Exception {
        Payload bytes = Payload.of(payload.getBytes(StandardCharsets.UTF_8));
        BranchCall call = new BranchCall(id, branch, "participant", operation, 1, from, bytes, "why");
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            long began = System.nanoTime();
            try {
                return method.apply(opened.get(0), call).toCompletableFuture().get(60, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                boolean tried = System.nanoTime() - began > TimeUnit.SECONDS.toNanos(1);
                if (!tried || !(e.getCause() instanceof ParticipantBusyException)) {
                    throw e;
                }
                if (System.nanoTime() - end > 0) {
                    throw new TooLate("Not in time: an answer to " + call, e.getCause());
                }
            }
        }
    }

    void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }

    long inquiries(String branch) {
        return inquiries.stream().filter(each -> each.branch().equals(branch)).count();
    }

    boolean isCompleted(String branch) {
        return effects(gid, branch, CONFIRM) + effects(gid, branch, CANCEL) > 0;
    }

    static BranchReply done() {
        return new BranchReply.Done();
    }

    static void assertRefused(BranchReply reply, BranchReply.Code code) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    void assertEffects(String branch, int tries, int confirms, int cancels) {
        assertThat(List.of(effects(gid, branch, TRY), effects(gid, branch, CONFIRM), effects(gid, branch, CANCEL)))
                .as("effects of try, confirm, cancel")
                .containsExactly(tries, confirms, cancels);
    }
}
