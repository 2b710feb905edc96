package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its own rule about call chains fail. Without a fault, all rules pass. */
class ChainContractSelfTest {
    private static ToyParent.Fault fault = ToyParent.Fault.NONE;

    @ParameterizedTest
    @EnumSource(ToyParent.Fault.class)
    void eachFaultIsDetectedByItsOwnRule(ToyParent.Fault planted) {
        fault = planted;

        if (planted == ToyParent.Fault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            Set<String> rule = Set.of(planted.name().substring(0, 2));
            assertThat(ContractRun.brokenRules(Broken.class, "", rule)).isEqualTo(rule);
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends ChainContract {
        @Override
        protected Parent openParent(Consumer<UnaryOperator<String>> onTry, BranchEndpoint child, InquiryEndpoint root) {
            ToyParent parent = new ToyParent(onTry, child, root, fault);
            return new Parent(parent, parent);
        }
    }
}
