package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TooLate;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Programs learn why a transaction was aborted, as a code, and by which participant. */
class AbortCodesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final BranchEndpoint DONE = call -> CompletableFuture.completedFuture(new BranchReply.Done());
    private static final BranchEndpoint REFUSES = call -> CompletableFuture.completedFuture(
            call.operation() == Operation.TRY
                    ? new RefusedException("out-of-stock", "No more than 3 are left").toReply()
                    : new BranchReply.Done());
    private static final BranchEndpoint SILENT =
            call -> call.operation() == Operation.TRY ? new CompletableFuture<>() : DONE.call(call);

    private static final BranchEndpoint BUSY = call -> call.operation() == Operation.TRY
            ? CompletableFuture.failedFuture(new ParticipantBusyException("too many calls are waiting", null))
            : DONE.call(call);
    private static final AbortCause OUT_OF_STOCK = new AbortCause(AbortCode.REFUSED, "refusing", "out-of-stock");

    private final JdbcDataSource database = database();
    private final TxnLog log = SqlTxnLog.using(database);
    private final Tcc tcc = TccCoordinator.builder()
            .log(log)
            .participant("willing", DONE)
            .participant("refusing", REFUSES)
            .participant("silent", SILENT)
            .participant("busy", BUSY)
            .open();

    private static JdbcDataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }

    @AfterEach
    void close() {
        tcc.close();
    }

    private TxnFacts factsOfRefusal() throws InterruptedException {
        return facts("to-refusing", "refusing", LONG);
    }

    private TxnFacts facts(String gid, String participant, Duration timeout) throws InterruptedException {
        Outcome<String> outcome = tcc.begin(gid).timeout(timeout).run(tx -> {
            tx.enlist(raw("willing"), new byte[0]);
            tx.enlist(raw(participant), new byte[0]);
            return participant;
        });
        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        return log.facts(gid).orElseThrow();
    }

    /** Runs a transaction that is aborted at its deadline because of this participant. Returns its gid. */
    private String runUntilDeadline(String participant) throws InterruptedException {
        Duration timeout = Duration.ofMillis(500);
        // On a very slow machine, not even the willing participant may answer in time, or nobody may be called.
        while (!facts("to-" + participant + timeout, participant, timeout)
                .abortParticipant()
                .equals(participant)) {
            timeout = timeout.multipliedBy(2);
            assertThat(timeout).as("time for an answer").isLessThan(LONG);
        }
        return "to-" + participant + timeout;
    }

    @Test
    void aRefusal() throws InterruptedException {
        assertThat(factsOfRefusal()).isEqualTo(new TxnFacts("tcc", AbortCode.REFUSED, "refusing", "", "out-of-stock"));
    }

    @Test
    void theCause_isKnownRightAfterTheOutcome_withoutTheLog() throws InterruptedException {
        factsOfRefusal();
        database.setURL("jdbc:h2:file:./target/there-is-no-such-log;IFEXISTS=TRUE");
        assertThatThrownBy(() -> tcc.outcome("to-refusing")).isInstanceOf(TxnException.class);
        assertThat(tcc.abortCause("to-refusing")).hasValue(OUT_OF_STOCK);
    }

    @Test
    void theCause_isKnownToOtherCoordinatorsOnTheLog() throws InterruptedException {
        factsOfRefusal();
        try (Tcc other = TccCoordinator.builder().log(log).open()) {
            assertThat(other.abortCause("to-refusing")).hasValue(OUT_OF_STOCK);
            other.resolve("unknown");
            assertThat(tcc.abortCause("unknown")).hasValue(AbortCause.of(AbortCode.RESOLVED));
        }
    }

    @Test
    void theCause_isEmptyUnlessTheTransactionIsAborted() throws InterruptedException {
        assertThat(tcc.begin("committed").timeout(LONG).run(tx -> tx.enlist(raw("willing"), new byte[0])))
                .isInstanceOf(Outcome.Committed.class);
        assertThat(tcc.abortCause("committed")).isEmpty();
        assertThat(tcc.abortCause("undecided")).isEmpty();
    }

    @Test
    void theCause_isOther_ifTheLogKeepsNone() {
        log.decide(new TxnProposal(
                "old", Decision.abort("sold out"), log.now().plusSeconds(60), "first-release/1", List.of()));
        assertThat(tcc.abortCause("old")).hasValue(AbortCause.of(AbortCode.OTHER));
    }

    @Test
    void aParticipantWithoutCapacity_untilTheDeadline_wasBusy() throws InterruptedException {
        String gid = runUntilDeadline("busy");
        assertThat(log.facts(gid)).hasValue(new TxnFacts("tcc", AbortCode.BUSY, "busy", ""));
        assertThat(tcc.outcome(gid).orElseThrow().reason()).isEqualTo("participant 'busy' was busy until the deadline");
    }

    @Test
    void aParticipantThatIsNotCalled_forOthersAreUnderWay_wasBusy() throws Exception {
        CountDownLatch tried = new CountDownLatch(1);
        try (Tcc narrow = TccCoordinator.builder()
                .log(log)
                .permits(1)
                .participant("silent", call -> {
                    tried.countDown();
                    return SILENT.call(call);
                })
                .open()) {
            Callable<Outcome<String>> call = () -> narrow.begin("first")
                    .timeout(Duration.ofSeconds(4))
                    .run(tx -> tx.enlist(raw("silent"), new byte[0]));
            FutureTask<Outcome<String>> first = new FutureTask<>(call);
            new Thread(first, "first").start();
            assertThat(tried.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(narrow.begin("second")
                            .timeout(Duration.ofMillis(500))
                            .run(tx -> tx.enlist(raw("silent"), new byte[0])))
                    .isInstanceOf(Outcome.Aborted.class);
            AbortCause second = narrow.abortCause("second").orElseThrow();
            if (first.isDone() || second.participant().isEmpty()) {
                throw new TooLate("The machine was too slow for these timeouts: " + second, null);
            }
            assertThat(second).isEqualTo(new AbortCause(AbortCode.BUSY, "silent", ""));
            first.get();
            assertThat(narrow.abortCause("first")).hasValue(new AbortCause(AbortCode.TIMED_OUT, "silent", ""));
        }
    }

    @Test
    void aDeadline() throws InterruptedException {
        assertThat(log.facts(runUntilDeadline("silent")))
                .hasValue(new TxnFacts("tcc", AbortCode.TIMED_OUT, "silent", ""));
    }

    @Test
    void aPerson() {
        tcc.resolve("unknown");
        assertThat(log.facts("unknown").orElseThrow().abortCode()).isEqualTo(AbortCode.RESOLVED);
        tcc.admin().force("stuck", false, "the operator");
        assertThat(log.facts("stuck").orElseThrow().abortCode()).isEqualTo(AbortCode.FORCED);
    }
}
