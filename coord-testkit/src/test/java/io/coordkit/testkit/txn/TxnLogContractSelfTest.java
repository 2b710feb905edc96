package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.spi.TxnLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the log contract fail, and no other rule. Without a fault, all rules pass.
 */
@Tag("slow")
@Tag("extended")
class TxnLogContractSelfTest {
    private static LogFault fault = LogFault.NONE;

    @ParameterizedTest
    @EnumSource(LogFault.class)
    void eachFaultIsDetectedByItsOwnRule(LogFault planted) {
        fault = planted;
        if (planted == LogFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class)).containsExactly(planted.rule());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends TxnLogContract {
        private final MemoryTxnLog.Store store = new MemoryTxnLog.Store();

        @Override
        protected TxnLog openLog() {
            return new MemoryTxnLog(store, fault);
        }
    }
}
