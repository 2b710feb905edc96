package io.coordkit.testkit.lock.late;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.lock.late.ToyBackend.Fault;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** Rule L80 accepts a correct backend, and each of its checks finds a broken one. */
@Tag("slow")
@Tag("extended")
class LockLateMessagesSelfTest {
    private static final int MAX_RUNS = 100;

    @Rule
    void L80_acceptsACorrectBackend() throws Exception {
        run(Fault.NONE, Duration.ofSeconds(2));
    }

    @Rule
    void L80_findsTwoHolders() {
        assertFinds(Fault.ONLY_LEASES_EXCLUDE, "two valid holds");
    }

    @Rule
    void L80_findsFallingTokens() {
        assertFinds(Fault.GRANT_IS_CHOSEN_BEFORE_THE_REQUEST, "follows token");
    }

    @Rule
    void L80_findsAMinimumTimeThatIsNotKept() {
        assertFinds(Fault.MINIMUM_TIME_IS_DROPPED, "before the end of a minimum time");
    }

    @Rule
    void L80_findsALeaseWithoutAHolder() {
        assertFinds(Fault.REPEATED_REQUEST_CARRIES_THE_LEASE, "still taken");
    }

    @Rule
    void L80_findsALeaseThatBecomesLongAgain() {
        assertFinds(Fault.LATE_LEASE_REPLACES_A_SHORTER_ONE, "the lease was shortened");
    }

    /** The search is random, so one run may miss the fault, or may first find another of its effects. */
    private static void assertFinds(Fault fault, String violation) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < MAX_RUNS; i++) {
                        try {
                            run(fault, Duration.ofMillis(800));
                        } catch (AssertionError e) {
                            if (String.valueOf(e.getMessage()).contains(violation)) {
                                throw e;
                            }
                        }
                    }
                })
                .as("a failure with '%s'", violation)
                .hasMessageContainingAll("-Dcoordkit.seed=", " sends");
    }

    @SuppressWarnings("JUnitMethodInvoked") // the rule is what is tested here
    private static void run(Fault fault, Duration ttl) throws Exception {
        System.out.println("Fault: " + fault);
        ToyBackend.Store store = new ToyBackend.Store();
        LockLateMessagesContract contract = new LockLateMessagesContract() {
            @Override
            protected LockBackend openBackend(UnreliableNetwork network) {
                return new ToyBackend(store, network, fault);
            }

            @Override
            protected Duration ttl() {
                return ttl;
            }
        };
        try {
            contract.L80_lateAndLostMessages_neitherShareNorBlockALock();
        } finally {
            contract.closeAll();
        }
    }
}
