package io.coordkit.testkit.id;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.ConfigurationException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.testkit.ContractRun;
import io.coordkit.testkit.time.ChaosClock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the worker lease contract fail, and no other rule. Without a fault, all rules pass.
 */
class WorkerContractSelfTest {
    private static WorkerFault fault = WorkerFault.NONE;

    @ParameterizedTest
    @EnumSource(WorkerFault.class)
    void eachFaultIsDetectedByItsOwnRule(WorkerFault planted) {
        fault = planted;
        if (planted == WorkerFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class)).containsExactly(planted.rule());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends WorkerLeaseContract {
        private final ChaosClock clock = new ChaosClock(Instant.parse("2026-01-01T00:00:00Z"));
        private final MemoryWorkers records = new BrokenWorkers(clock, fault);

        @Override
        protected WorkerLeaseSource open() {
            return new BrokenLeases(records, fault);
        }

        @Override
        protected WorkerLeaseSource openWith(String wrongPassword) {
            throw new ConfigurationException("The store refused the password"
                    + (fault == WorkerFault.I46_TELLS_A_WRONG_PASSWORD ? " " + wrongPassword : ""));
        }

        @Override
        protected void forget(String tag, int worker) {
            records.forget(tag, worker);
        }

        @Override
        protected void letPass(Duration time) {
            clock.advance(time);
        }
    }
}
