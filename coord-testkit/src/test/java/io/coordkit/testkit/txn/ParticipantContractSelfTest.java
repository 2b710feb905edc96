package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault makes its own rule of the participant contract fail, and no unrelated rule. Without a fault, all rules
 * pass.
 */
@Tag("slow")
@Tag("extended")
class ParticipantContractSelfTest {
    private static GuardFault fault = GuardFault.NONE;

    @ParameterizedTest
    @EnumSource(GuardFault.class)
    void eachFaultIsDetectedByItsOwnRule(GuardFault planted) {
        fault = planted;
        if (planted == GuardFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class, "", planted.rule()))
                    .contains(planted.rule())
                    .isSubsetOf(planted.brokenRules());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends ParticipantContract {
        private MemoryParticipant participant = new MemoryParticipant(fault, this, failingInquiries());

        private static InquiryEndpoint failingInquiries() {
            return inquiry -> CompletableFuture.failedStage(new IllegalStateException("not opened yet"));
        }

        @Override
        protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
            participant = new MemoryParticipant(fault, this, inquiries);
            return participant;
        }

        @Override
        protected boolean takesLocks() {
            return true;
        }

        @Override
        protected BranchEndpoint openLockingParticipant(InquiryEndpoint inquiries) {
            return openParticipant(inquiries);
        }

        @Override
        protected Runnable holdLockOfSteps() {
            return participant.holdLockOfSteps();
        }

        @Override
        protected Runnable lock(String gid, String branch) {
            return participant.lock(gid, branch);
        }

        @Override
        protected int effects(String gid, String branch, Operation operation) {
            return participant.effects(gid, branch, operation);
        }
    }
}
