package io.coordkit.testkit.id;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.ContractRun;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the allocator contract fail, and no other rule. Without a fault, all rules pass.
 */
class RangeContractSelfTest {
    private static RangeFault fault = RangeFault.NONE;

    @ParameterizedTest
    @EnumSource(RangeFault.class)
    void eachFaultIsDetectedByItsOwnRule(RangeFault planted) {
        fault = planted;
        if (planted == RangeFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class)).containsExactly(planted.rule());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends RangeAllocatorContract {
        private final Map<String, AtomicLong> store = new ConcurrentHashMap<>();

        @Override
        protected RangeAllocator open() {
            return new MemoryRanges(store, fault);
        }

        @Override
        protected RangeAllocator openWith(String wrongPassword) {
            if (fault == RangeFault.I45_TELLS_A_WRONG_PASSWORD_AS_SILENCE) {
                throw new BackendUnreachableException("The store did not answer", null);
            }
            throw new ConfigurationException("The store refused the password; correct it");
        }

        @Override
        protected void crash() {
            MemoryRanges.crash(store, fault);
        }
    }
}
