package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the coordinator contract fail, and no other rule. Without a fault, all rules pass.
 * Most of the time is spent waiting, so the faults are tested at the same time.
 */
@Tag("slow")
@Tag("extended")
class CoordinatorContractSelfTest {
    private static final ReadWriteLock MACHINE = new ReentrantReadWriteLock();

    @ParameterizedTest
    @EnumSource(CoordinatorFault.class)
    @Execution(ExecutionMode.CONCURRENT)
    void eachFaultIsDetectedByItsOwnRule(CoordinatorFault planted) {
        Set<String> broken;
        MACHINE.readLock().lock();
        try {
            broken = planted == CoordinatorFault.NONE
                    ? ContractRun.brokenRules(Broken.class, planted.name())
                    : ContractRun.brokenRules(Broken.class, planted.name(), planted.rule());
        } finally {
            MACHINE.readLock().unlock();
        }
        if (planted != CoordinatorFault.NONE) {
            if (!broken.contains(planted.rule())) { // a thread that paused at the wrong time can hide a fault once
                broken.addAll(ContractRun.brokenRules(Broken.class, planted.name(), Set.of(planted.rule())));
            }
            assertThat(broken).contains(planted.rule());
            broken.remove(planted.rule());
        }
        // In parallel, tests can delay each other until their leases and deadlines pass.
        if (!broken.isEmpty()) {
            MACHINE.writeLock().lock();
            try {
                broken = ContractRun.brokenRules(Broken.class, planted.name(), broken);
            } finally {
                MACHINE.writeLock().unlock();
            }
        }
        assertThat(broken).as("other rules that fail").isEmpty();
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    @ExtendWith(Planting.class)
    static class Broken extends CoordinatorContract {
        private final MemoryTxnLog.Store store = new MemoryTxnLog.Store();
        private CoordinatorFault fault = CoordinatorFault.NONE;

        @Override
        protected TxnLog openLog() {
            return new MemoryTxnLog(store, LogFault.NONE);
        }

        @Override
        protected Tcc openCoordinator(
                String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants) {
            return new ToyCoordinator(name, lease, log, participants, fault).recover();
        }

        @Override
        protected Duration patience() {
            return Duration.ofSeconds(12);
        }
    }

    /** Passes the fault to the test instance. */
    static class Planting implements TestInstancePostProcessor {
        @Override
        public void postProcessTestInstance(Object testInstance, ExtensionContext context) {
            ((Broken) testInstance).fault = context.getConfigurationParameter(ContractRun.FAULT)
                    .map(CoordinatorFault::valueOf)
                    .orElse(CoordinatorFault.NONE);
        }
    }
}
