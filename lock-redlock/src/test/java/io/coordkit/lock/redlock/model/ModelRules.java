package io.coordkit.lock.redlock.model;

/**
 * The rules of the protocol. Each rule can be switched off, to test that the checker then finds a violation.
 *
 * @param delayedRestart a node that has lost its data does not vote until the max TTL has passed
 * @param highWater a node votes only for values above all values that it has voted for
 * @param oneValue a quorum consists of votes for the same value
 * @param withdrawByValue a withdrawal removes only the vote for its own value
 * @param skew how far the second client's clock is behind the first's, in values
 */
record ModelRules(boolean delayedRestart, boolean highWater, boolean oneValue, boolean withdrawByValue, int skew) {

    /** All rules, with clocks that differ by less than the max TTL minus the time of a round. */
    static final ModelRules ALL = new ModelRules(true, true, true, true, 3);

    ModelRules withoutDelayedRestart() {
        return new ModelRules(false, highWater, oneValue, withdrawByValue, skew);
    }

    ModelRules withoutHighWater() {
        return new ModelRules(delayedRestart, false, oneValue, withdrawByValue, skew);
    }

    ModelRules withoutOneValue() {
        return new ModelRules(delayedRestart, highWater, false, withdrawByValue, skew);
    }

    ModelRules withoutWithdrawByValue() {
        return new ModelRules(delayedRestart, highWater, oneValue, false, skew);
    }

    ModelRules withSkew(int values) {
        return new ModelRules(delayedRestart, highWater, oneValue, withdrawByValue, values);
    }
}
