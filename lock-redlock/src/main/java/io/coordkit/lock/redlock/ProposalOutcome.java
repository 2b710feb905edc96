package io.coordkit.lock.redlock;

import java.time.Duration;

/** The outcome of one proposal, by which a lock request asks all nodes for their votes. */
sealed interface ProposalOutcome {

    /** A quorum of the nodes has voted for the proposal, so the request has the lock. */
    record Won() implements ProposalOutcome {}

    /**
     * A quorum of the nodes has voted for one other request, which has the lock.
     *
     * @param left the time until the last of these votes expires if none is renewed
     */
    record Held(Duration left) implements ProposalOutcome {}

    /** The lock is free, but the proposed value was too low. A value above {@code highWater} may win. */
    record Outbid(long highWater) implements ProposalOutcome {}

    /**
     * The votes are divided among several requests, or some nodes with votes are unavailable. As far as is known, no
     * request has a quorum.
     */
    record Split() implements ProposalOutcome {}

    /**
     * So few nodes can vote that a quorum is impossible.
     *
     * @param why the reason of each node that cannot vote
     * @param forbidden whether one of these nodes denies the user a key of the lock
     */
    record NoQuorum(String why, boolean forbidden) implements ProposalOutcome {}
}
