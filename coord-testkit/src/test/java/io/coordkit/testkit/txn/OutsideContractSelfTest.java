package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its own rule about external calls fail. Without a fault, all rules pass. */
class OutsideContractSelfTest {
    private static ToyOutside.Fault fault = ToyOutside.Fault.NONE;

    @ParameterizedTest
    @EnumSource(ToyOutside.Fault.class)
    void eachFaultIsDetectedByItsOwnRule(ToyOutside.Fault planted) {
        fault = planted;
        if (planted == ToyOutside.Fault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            Set<String> rule = Set.of(planted.name().substring(0, 2));
            assertThat(ContractRun.brokenRules(Broken.class, "", rule)).isEqualTo(rule);
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends OutsideContract {
        private final Map<String, Map<String, ToyOutside.Row>> tables = new HashMap<>();

        @Override
        protected BranchEndpoint openParticipant(
                String name, PaymentService service, Duration memory, InquiryEndpoint inquiries) {
            return new ToyOutside(
                    tables.computeIfAbsent(name, any -> new ConcurrentHashMap<>()), service, memory, inquiries, fault);
        }
    }
}
