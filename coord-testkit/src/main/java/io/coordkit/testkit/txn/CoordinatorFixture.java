package io.coordkit.testkit.txn;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;

/**
 * The methods that the test of a coordinator overrides, and the logs, coordinators and participants that all rules
 * share. Part of {@link CoordinatorContract}.
 */
abstract class CoordinatorFixture {
    static final Duration SHORT = Duration.ofMillis(500);
    static final Duration SHORT_LEASE = Duration.ofSeconds(1);
    /** How long a test waits to see that a wrong call does not come. */
    static final Duration SETTLING = Duration.ofMillis(500);

    static final ParticipantType<byte[], Void> ONE = raw("one");
    static final ParticipantType<byte[], Void> TWO = raw("two");
    static final byte[] PAYLOAD = {1, 2, 3};

    final String gid = "Contract-" + UUID.randomUUID();
    final ScriptedParticipant one = new ScriptedParticipant();
    final ScriptedParticipant two = new ScriptedParticipant();
    private final List<AutoCloseable> opened = new ArrayList<>();

    /**
     * Opens a new log, as another process would. All logs of one test must use the same store. At the beginning of the
     * test, the store must have no unfinished transactions.
     */
    protected abstract TxnLog openLog();

    /**
     * Opens a coordinator with the given name, as another process would. If it has not renewed its lease for the time
     * {@code lease}, other coordinators may take over its transactions. The coordinator should retry a failed call
     * after 20 to 200 ms. It should wait about one second for the answer to a call, and give up a branch after 20 calls.
     */
    protected abstract Tcc openCoordinator(
            String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants);

    /**
     * The kind of transactions that these coordinators run and claim, as the log stores it, for example {@code tcc}.
     */
    protected String kind() {
        return "tcc";
    }

    /** The maximum wait for an expected event. */
    protected Duration patience() {
        return Duration.ofSeconds(30);
    }

    TxnLog log() {
        TxnLog log = openLog();
        closeLater(log);
        return log;
    }

    Tcc coordinator(TxnLog log) {
        return coordinator(log, Map.of("one", one, "two", two));
    }

    Tcc coordinator(TxnLog log, Map<String, BranchEndpoint> participants) {
        return coordinator("first", log, participants);
    }

    /** Opens a coordinator whose lease lasts longer than the test, even on a slow machine. */
    Tcc coordinator(String name, TxnLog log, Map<String, BranchEndpoint> participants) {
        return coordinator(name, patience().multipliedBy(2), log, participants);
    }

    Tcc coordinator(String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants) {
        Tcc tcc = openCoordinator(name, lease, log, participants);
        closeLater(tcc);
        return tcc;
    }

    /** Closes the resource after the test, before all resources that were opened earlier. */
    final void closeLater(AutoCloseable resource) {
        opened.add(0, resource);
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    Outcome<String> run(Tcc tcc, Duration timeout) throws InterruptedException {
        return tcc.begin(gid).timeout(timeout).run(tx -> {
            tx.enlist(ONE, PAYLOAD);
            tx.enlist(TWO, PAYLOAD);
            return "value";
        });
    }

    Outcome<String> run(Tcc tcc) throws InterruptedException {
        return run(tcc, patience());
    }

    /**
     * Runs a transaction on a coordinator with a short lease. On a slow machine, the lease may have expired. The
     * transaction is then rejected before it begins, so it is run again.
     */
    Outcome<String> runWithLease(Tcc tcc, String id, String... participants) throws InterruptedException {
        long end = System.nanoTime() + patience().toNanos();
        while (true) {
            try {
                return tcc.begin(id).timeout(patience()).run(tx -> {
                    for (String participant : participants) {
                        tx.enlist(raw(participant), PAYLOAD);
                    }
                    return "value";
                });
            } catch (LogUnavailableException e) {
                TooLate.check(end, "%s has a lease", id);
            }
        }
    }

    void await(String what, BooleanSupplier condition) {
        Patiently.await(what, patience(), condition);
    }

    void awaitState(TxnLog log, TxnState state) {
        await(
                gid + " " + state,
                () -> log.status(gid).filter(status -> status.state() == state).isPresent());
    }

    void assertEffects(ScriptedParticipant participant, int tries, int confirms, int cancels) {
        assertThat(List.of(
                        participant.effects(gid, TRY),
                        participant.effects(gid, CONFIRM),
                        participant.effects(gid, CANCEL)))
                .as("effects of try, confirm, cancel")
                .containsExactly((long) tries, (long) confirms, (long) cancels);
    }

    /**
     * Simulates a coordinator that died after it had decided to abort. Writes the abort to the log, and tries the
     * branches.
     */
    void leaveUnfinished(TxnLog log, String id, TxnBranch... branches) {
        log.decide(
                new TxnProposal(id, Decision.abort("left"), log.now().plus(patience()), "gone/1", List.of(branches)),
                TxnFacts.NONE.ofKind(kind()));
        for (TxnBranch branch : branches) {
            TxnOrigin origin = new TxnOrigin("default", "gone/1", 1, log.now().plus(patience()));
            BranchCall tried =
                    new BranchCall(id, branch.id(), branch.participant(), TRY, 1, origin, branch.payload(), "");
            (branch.participant().equals("one") ? one : two).answer(tried);
        }
    }

    static TxnBranch branch(String id, String participant) {
        return new TxnBranch(id, participant, Payload.of(PAYLOAD));
    }
}
