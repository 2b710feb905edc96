package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.txn.UnreliableLog.Fate;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests what a coordinator does while its log does not answer, and afterwards. Part of {@link CoordinatorContract}. */
abstract class LogOutageRules extends TakeoverRules {
    private final AtomicInteger probes = new AtomicInteger();

    @Test
    final void T48_ifTheLogDoesNotAnswer_theOutcomeIsUnknown_andSettledLater() throws Exception {
        for (Fate fate : List.of(Fate.WRITTEN, Fate.NOT_WRITTEN)) {
            UnreliableLog log = new UnreliableLog(log());
            Tcc tcc = coordinator(log);
            String id = gid + "-" + fate;
            log.nextDecision(fate);
            Outcome<String> outcome = tcc.begin(id).timeout(patience()).run(tx -> tx.enlist(ONE, PAYLOAD));
            assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
            await(
                    id + " settled",
                    () -> log.status(id)
                            .filter(status -> status.state().isFinished())
                            .isPresent());
            boolean committed = log.status(id).orElseThrow().state() == TxnState.COMMITTED;
            assertThat(committed).as("written is committed").isEqualTo(fate == Fate.WRITTEN);
            assertThat(one.effects(id, CONFIRM)).isEqualTo(committed ? 1 : 0);
            assertThat(one.effects(id, CANCEL)).isEqualTo(committed ? 0 : 1);
        }
    }

    /**
     * Runs a new transaction. Returns whether the transaction was rejected because the log is unavailable.
     *
     * @param unknown if the outcome is unknown, the gid of the transaction is added to this list
     */
    private boolean isRefused(Tcc tcc, List<String> unknown) {
        String id = gid + "-probe-" + probes.incrementAndGet();
        try {
            Outcome<String> outcome = tcc.begin(id).timeout(patience()).run(tx -> tx.enlist(ONE, PAYLOAD));
            if (outcome instanceof Outcome.Unknown) {
                unknown.add(id);
            }
            return false;
        } catch (LogUnavailableException e) {
            return true;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    final void T71_withoutALease_newTransactionsAreRefusedBeforeAnyTry_untilTheLogIsBack() {
        UnreliableLog log = new UnreliableLog(log());
        Tcc tcc = coordinator("first", SHORT_LEASE, log, Map.of("one", one));
        log.fail(call -> true);
        await("new transactions are refused", () -> isRefused(tcc, new ArrayList<>()));
        assertThat(one.deliveries(gid + "-probe-" + probes.get(), TRY))
                .as("tries of a refused transaction")
                .isZero();
        log.recover();
        await("new transactions are accepted again", () -> !isRefused(tcc, new ArrayList<>()));
    }

    @Test
    final void T71_oneFailedRenewal_isNoReasonToRefuse() throws Exception {
        UnreliableLog log = new UnreliableLog(log());
        Duration lease = Duration.ofSeconds(12);
        long expires = System.nanoTime() + lease.toNanos();
        Tcc tcc = coordinator("first", lease, log, Map.of("one", one, "two", two));
        log.fail("renew"::equals);
        long before = log.calls("renew");
        // When the second renewal begins, the coordinator knows that the first one has failed.
        await("a renewal has failed", () -> log.calls("renew") > before + 1);
        try {
            assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        } catch (LogUnavailableException e) {
            TooLate.check(expires, "a transaction begins before the lease has expired");
            throw e;
        }
        log.recover();
    }

    @Test
    final void T72_unknownOutcomesAreSettled_beforeNewTransactionsAreTried() {
        TxnLog store = log();
        UnreliableLog log = new UnreliableLog(store);
        Tcc tcc = coordinator("first", SHORT_LEASE, log, Map.of("one", one));
        List<String> unknown = new ArrayList<>();
        while (unknown.isEmpty()) { // on a slow machine the lease may expire first
            log.recover();
            await("new transactions are accepted", () -> !isRefused(tcc, unknown));
            long before = log.calls("decide") + log.calls("find");
            log.fail(call -> true);
            await("new transactions are refused", () -> isRefused(tcc, unknown));
            // For each transaction, the coordinator sends a decision. Then it asks the log for the outcome, by "find"
            // or by another "decide".
            await(
                    "the coordinator has asked once for each unknown outcome",
                    () -> log.calls("decide") + log.calls("find") >= before + 2L * unknown.size());
        }
        List<String> left = List.copyOf(unknown);
        Queue<String> unsettled = new ConcurrentLinkedQueue<>();
        one.script(call -> {
            if (call.operation() == TRY) {
                left.stream().filter(id -> store.status(id).isEmpty()).forEach(unsettled::add);
            }
            return Optional.empty();
        });
        log.recover();
        await("new transactions are accepted again", () -> !isRefused(tcc, unknown));
        assertThat(unsettled)
                .as("outcomes still unknown when a new transaction was tried")
                .isEmpty();
        await("all are cancelled", () -> left.stream().allMatch(id -> one.effects(id, CANCEL) == 1));
    }
}
