package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.ContractRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * For every fault, the rule that it breaks fails, and no unrelated rule fails. Without a fault no rule fails. The tests
 * mostly wait, so they run in parallel.
 */
@Tag("slow")
@Tag("extended")
class LockContractSelfTest {
    private static final ReadWriteLock MACHINE = new ReentrantReadWriteLock();

    @Test
    void withoutAFault_noRuleFails() {
        MACHINE.writeLock().lock();
        try {
            ContractRun.assertNoRuleFails(Broken.class, LockFault.NONE.name());
        } finally {
            MACHINE.writeLock().unlock();
        }
    }

    @ParameterizedTest
    @EnumSource(value = LockFault.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Execution(ExecutionMode.CONCURRENT)
    void fault_isCaughtByItsOwnRule(LockFault planted) {
        Set<String> broken = alongside(
                MACHINE.readLock(), () -> ContractRun.brokenRules(Broken.class, planted.name(), planted.rule()));
        // Some faults last only for milliseconds, and a busy machine may look too late.
        for (int again = 0; again < 2 && !broken.contains(planted.rule()); again++) {
            broken.addAll(alongside(
                    MACHINE.writeLock(),
                    () -> ContractRun.brokenRules(Broken.class, planted.name(), Set.of(planted.rule()))));
        }
        assertThat(broken).contains(planted.rule());
        broken.remove(planted.rule());
        broken.removeAll(planted.mayShowIn());
        // In parallel, tests can delay each other until TTLs expire. So rules that failed unexpectedly are retried
        // alone.
        if (!broken.isEmpty()) {
            Set<String> suspects = Set.copyOf(broken);
            broken = alongside(
                    MACHINE.writeLock(), () -> ContractRun.brokenRules(Broken.class, planted.name(), suspects));
        }
        assertThat(broken).as("unrelated rules that failed").isEmpty();
    }

    private static Set<String> alongside(Lock share, Supplier<Set<String>> run) {
        share.lock();
        try {
            return run.get();
        } finally {
            share.unlock();
        }
    }

    /** Surefire does not run it directly, because its name does not end in Test. */
    @ExtendWith(Planting.class)
    static class Broken extends LockBackendContract {
        private final MemoryLocks store = MemoryLocks.create();
        private final FaultyStore faultyStore = new FaultyStore();
        private LockFault fault = LockFault.NONE;

        @Override
        protected LockBackend openBackend() {
            return fault == LockFault.L34_A_FAIR_CLIENT_RESTS ? store.backend() : faulty(store.backend(), faultyStore);
        }

        private LockBackend faulty(LockBackend backend, FaultyStore known) {
            return new FaultyBackend(backend, fault, known);
        }

        @Override
        protected LockClient openClient(LockBackend backend, LockOptions options, LockRuntime runtime) {
            LockBackend below =
                    fault == LockFault.L19_RENEWS_AFTER_RELEASE ? new RenewalsAfterRelease(backend) : backend;
            if (fault == LockFault.L34_A_FAIR_CLIENT_RESTS && options.fair()) {
                below = faulty(backend, faultyStore);
            }
            return new BrokenClient(super.openClient(below, faulty(options), runtime), fault);
        }

        private LockOptions faulty(LockOptions options) {
            return switch (fault) {
                case L26_HAND_OVER_HAS_NO_BOUND -> options.withHandOvers(1023);
                case L33_FAIR_IS_NOT_REFUSED -> options.withFair(false);
                case L89_EACH_LEASED_WAITER_HAS_A_REQUEST -> options.withFair(true);
                default -> options;
            };
        }

        @Override
        protected LockOptions options(Duration ttl) {
            boolean forced = fault == LockFault.L31_THE_TTL_IS_FORCED_INTO_ITS_RANGE && ttl.compareTo(shortTtl()) < 0;
            return super.options(forced ? shortTtl() : ttl);
        }

        @Override
        protected void loseFromStore(String name) {
            store.forget(name);
        }

        @Override
        protected Optional<OwnStore> startOwnStore() {
            FaultyStore known = new FaultyStore();
            return Optional.of(new OwnMemory(backend -> faulty(backend, known)) {
                private final List<DelegatingBackend> wires = new ArrayList<>();

                @Override
                public void start() {
                    if (fault == LockFault.L92_A_RESTART_FORGETS_THE_LOCKS) {
                        known.names().forEach(store::forget);
                    } else if (fault == LockFault.L93_A_RESTARTED_STORE_SAYS_BUSY) {
                        known.reservation = Duration.ofSeconds(2);
                    }
                    super.start();
                }

                @Override
                public void pause() {
                    super.pause();
                    if (fault == LockFault.L16_A_STORE_THAT_HANGS_IS_WAITED_FOR) {
                        wires.forEach(DelegatingBackend::holdAnswers);
                    }
                }

                @Override
                public void resume() {
                    super.resume();
                    wires.forEach(DelegatingBackend::releaseAnswers);
                }

                @Override
                public LockBackend open() {
                    try {
                        DelegatingBackend wire = new DelegatingBackend(super.open());
                        wires.add(wire);
                        return wire;
                    } catch (BackendUnreachableException e) {
                        throw fault == LockFault.L28_A_DEAD_STORE_HAS_NO_NAME
                                ? new BackendUnreachableException("no answer", e)
                                : e;
                    }
                }
            });
        }

        /** Most other faults would also keep some caller from its turn. */
        @Override
        protected boolean takesTurns() {
            return fault == LockFault.NONE || Set.of("L87", "L88", "L90").contains(fault.rule());
        }

        @Override
        protected boolean queuesInOrder() {
            return takesTurns();
        }

        /** Most other faults would also show after a restart. */
        @Override
        protected boolean reclaimsLocks() {
            return fault == LockFault.NONE || Set.of("L92", "L93").contains(fault.rule());
        }

        @Override
        protected int manyNames() {
            return 100;
        }

        @Override
        protected int threadsOfOthers() {
            return 1_000; // about fifty contracts run in parallel
        }

        @Override
        protected Duration patience() {
            return Duration.ofSeconds(15);
        }
    }

    /** Tells the test instance which fault to plant. */
    static class Planting implements TestInstancePostProcessor {
        @Override
        public void postProcessTestInstance(Object testInstance, ExtensionContext context) {
            ((Broken) testInstance).fault = context.getConfigurationParameter(ContractRun.FAULT)
                    .map(LockFault::valueOf)
                    .orElse(LockFault.NONE);
        }
    }
}
