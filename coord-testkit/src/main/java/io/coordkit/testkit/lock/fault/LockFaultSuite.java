package io.coordkit.testkit.lock.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests how a lock behaves during faults. Three processes compete for the lock and write to a resource that it guards,
 * and the test causes a fault. Then it compares the recorded events with the models that {@code ResourceHistory}
 * describes. Each fault is tested on servers of its own, and has a row in the table of
 * {@code docs/contributors/guarantees.md}.
 *
 * <p>For a Coordkit lock, the following must be true after every fault:
 *
 * <ul>
 *   <li>The resource has accepted no write from an outdated holder.
 *   <li>No fencing token was used twice, and none has changed on re-entry.
 *   <li>Every process has acquired the lock again.
 *   <li>Nothing is left on the servers.
 *   <li>Holders that check the lock before a write were told of a loss before another process had the lock. A loss
 *       between the check and the write is allowed and counted, because no lock can prevent it without a fence.
 * </ul>
 */
@Tag("faults")
public abstract class LockFaultSuite {
    /** The next holder may take this many times as long as promised, because test machines are busy. */
    private static final int LENIENCY = 5;

    /**
     * After the maximum wait for the next holder, all other processes have this much more time to acquire the lock
     * again.
     */
    private static final Duration SLACK = Duration.ofSeconds(10);

    /** Starts a new store for the test of one fault. */
    protected abstract FaultStore startStore();

    /** The faults to test. */
    protected abstract List<LockFault> faults();

    /** The lock's name in the table, for example {@code lock-redis, sentinels}. */
    protected abstract String lockName();

    /**
     * The faults that cannot be tested with this lock, and the reason for each. They are printed instead of a result.
     */
    protected Map<String, String> impossible() {
        return Map.of();
    }

    /** The lock under test; by default a Coordkit lock. */
    protected Class<? extends Subject> subject() {
        return CoordkitSubject.class;
    }

    /** The TTL of the lock clients in the processes. */
    protected Duration ttl() {
        return Duration.ofSeconds(2);
    }

    /** The promised maximum time from the recovery until the next process has the lock: twice the TTL. */
    protected Duration bound(LockFault fault) {
        return ttl().multipliedBy(2);
    }

    /**
     * Tests every fourth fault, or all faults if {@code coordkit.full} is set. The name of the lock decides which fault
     * is the first, so that different suites test different faults. Repeats this until the time in
     * {@code coordkit.soak.faults} has passed. By default, there is only one round.
     */
    @TestFactory
    Stream<DynamicTest> faultsAreSurvived() {
        Duration soak = Duration.parse(System.getProperty("coordkit.soak.faults", "PT0S"));
        long begun = System.nanoTime();
        WorkerProcesses processes = WorkerProcesses.of(subject());
        int nth = Math.min(4, faults().size()); // so that a suite with fewer faults tests one of them
        impossible()
                .forEach((fault, why) ->
                        System.out.println("FAULT | " + lockName() + " | " + fault + " | not possible: " + why + " |"));
        return Stream.iterate(1, round -> round == 1 || System.nanoTime() - begun < soak.toNanos(), round -> round + 1)
                .flatMap(round -> TestSize.everyNth(nth, lockName().hashCode(), faults()).stream()
                        .map(fault ->
                                DynamicTest.dynamicTest(fault.name() + ", " + round, () -> survive(fault, processes))));
    }

    private void survive(LockFault fault, WorkerProcesses processes) throws Exception {
        boolean ours = subject() == CoordkitSubject.class; // other libraries are measured, but cannot fail the test
        String settings = fault.fair() ? " fair=true" : "";
        try (FaultStore store = startStore();
                GuardedResource resource = new GuardedResource(true)) {
            boolean lastingTokens = ours && tokensSurviveDataLoss(store);
            try (FaultRun run = new FaultRun(store, processes, ttl(), settings, resource, lastingTokens)) {
                run.settle();
                long from = ours ? fault.strike().hit(run) : hitPeer(fault, run);
                boolean all = run.allEnterAfter(
                        from, bound(fault).multipliedBy(LENIENCY).plus(SLACK));
                List<String> left = run.leftAfterEnd();
                FaultReport report = new FaultReport(
                        lockName(), fault.name(), run.history(), run.history().firstEntryAfter(from));
                report.publish();
                if (ours) {
                    assertThat(all)
                            .as("every process acquires the lock again: %s", run.history())
                            .isTrue();
                    judge(report, fault, left);
                }
            }
        }
    }

    /**
     * Causes the fault for a lock of another library. If that lock does not recover, the wait for the next holder is
     * measured from the beginning of the fault.
     */
    private static long hitPeer(LockFault fault, FaultRun run) throws Exception {
        long begun = System.nanoTime();
        try {
            return fault.strike().hit(run);
        } catch (AssertionError stuck) {
            System.out.println(fault + ": " + stuck.getMessage());
            run.letHolderGo();
            return begun;
        }
    }

    private boolean tokensSurviveDataLoss(FaultStore store) {
        String address =
                store.address(store.servers().stream().map(TestServer::address).toList());
        try (LockClient locks = CoordkitSubject.connect(address, ttl())) {
            return locks.guarantees().has(LockGuarantee.FENCED_AFTER_DATA_LOSS);
        }
    }

    private void judge(FaultReport report, LockFault fault, List<String> left) {
        ResourceHistory history = report.history();
        assertThat(history.staleAccepted()).as("stale writes accepted").isEmpty();
        assertThat(fault.fencedOnly() ? List.of() : history.overlaps(ttl().dividedBy(5)))
                .as("holders that were told of their loss after another process had the lock")
                .isEmpty();
        assertThat(history.repeatedTokens()).as("tokens of two holders").isEmpty();
        assertThat(history.changedOnReentry()).as("tokens changed on re-entry").isEmpty();
        assertThat(report.nextHolder().orElseThrow())
                .as("time until the next holder, at most %s times the promise", LENIENCY)
                .isLessThan(bound(fault).multipliedBy(LENIENCY));
        assertThat(left).as("left on the servers").isEmpty();
    }
}
