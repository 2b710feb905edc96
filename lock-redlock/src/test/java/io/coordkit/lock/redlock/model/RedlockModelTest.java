package io.coordkit.lock.redlock.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.redlock.model.RedlockModel.Limits;
import io.coordkit.testkit.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the vote keeps its promises in every possible sequence of steps with three nodes and two clients. Also
 * checks for each rule that a promise breaks without it. Nodes are interchangeable in the traces: node 1 in one step
 * may be node 2 in the next.
 *
 * <p>Messages are lost, late, repeated or in the wrong order. A node loses its data at any moment. Clocks differ, and
 * locks are renewed. For each violation, the test prints the shortest sequence of steps.
 */
@Tag("extended")
@Tag("slow")
class RedlockModelTest {
    /** Enough ticks for a grant, the loss of a node's data, its delay of two ticks, and another grant. */
    private static final Limits LIMITS = new Limits(3, 1, 2, 1, false);

    private static final Limits WITH_RENEWALS = new Limits(3, 1, 1, 1, true);

    /** Smaller limits, which are large enough for the violation. */
    private static final Limits ONE_TICK = new Limits(1, 1, 1, 1, false);

    private static final Limits TWO_PROPOSALS = new Limits(1, 0, 2, 1, false);
    private static final Limits ONE_PROPOSAL_EACH = new Limits(3, 1, 1, 1, false);

    @Test
    void allRules_allowOneHolderAndRisingTokens() {
        Limits limits = TestSize.isFull() ? LIMITS : TWO_PROPOSALS;
        assertThat(explore("all rules", ModelRules.ALL, limits).violation()).isNull();
        assertThat(explore("all rules, renewals", ModelRules.ALL, WITH_RENEWALS).violation())
                .isNull();
    }

    @Test
    void withoutDelayedRestart_twoHold() {
        assertThat(explore("no delayed restart", ModelRules.ALL.withoutDelayedRestart(), ONE_TICK)
                        .violation())
                .isEqualTo("two holders");
    }

    @Test
    void withoutHighWaterMark_tokensFall() {
        assertThat(explore("no high-water mark", ModelRules.ALL.withoutHighWater(), ONE_TICK)
                        .violation())
                .startsWith("token");
    }

    @Test
    void votesCountedAtDifferentValues_twoHold() {
        assertThat(explore("votes at different values", ModelRules.ALL.withoutOneValue(), TWO_PROPOSALS)
                        .violation())
                .isEqualTo("two holders");
    }

    @Test
    void votesWithdrawnAtAnyValue_twoHold() {
        assertThat(explore("votes withdrawn at any value", ModelRules.ALL.withoutWithdrawByValue(), TWO_PROPOSALS)
                        .violation())
                .isEqualTo("two holders");
    }

    /**
     * This shows that the assumption about clocks is needed. The max TTL is two ticks, the node timeout one, and a
     * clock advances by eight values per tick.
     */
    @Test
    void clocksTooFarApart_tokensFallAfterDataLoss() {
        assertThat(explore("clocks a tick apart", ModelRules.ALL.withSkew(8), ONE_PROPOSAL_EACH)
                        .violation())
                .startsWith("token");
    }

    private static Exploration explore(String name, ModelRules rules, Limits limits) {
        long start = System.nanoTime();
        Exploration found = Exploration.of(new RedlockModel(rules, limits));
        System.out.println("Model: " + name + ": " + found.states() + " states in "
                + (System.nanoTime() - start) / 1_000_000 + " ms, "
                + (found.violation() == null ? "nothing broken" : found.violation() + " by " + found.trace()));
        return found;
    }
}
