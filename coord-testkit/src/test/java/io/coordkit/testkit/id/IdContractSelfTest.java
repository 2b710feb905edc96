package io.coordkit.testkit.id;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.testkit.ContractRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the generator contract fail, and no other rule. Without a fault, all rules pass.
 */
@Tag("slow")
@Tag("extended")
class IdContractSelfTest {
    private static IdFault fault = IdFault.NONE;

    @ParameterizedTest
    @EnumSource(IdFault.class)
    void eachFaultIsDetectedByItsOwnRule(IdFault planted) {
        fault = planted;
        if (planted == IdFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class)).containsExactly(planted.rule());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends IdGeneratorContract {
        @Override
        protected IdGenerator open(String tag) {
            return new CountingGenerator(tag, fault);
        }
    }
}
