package io.coordkit.lock;

/**
 * The callbacks of a candidate in a leader election; see {@link LeaderElection#join}. They alternate on one thread:
 * each call of {@link #elected} is followed by one call of {@link #deposed}.
 */
public interface LeaderListener {

    /**
     * Starts the leader's work, for example a scheduler. The candidate stays the leader after this method has returned.
     * If the leadership ends while it runs, its thread is interrupted. If it throws an exception, the leadership ends.
     *
     * @param leadership the lock that the leader holds, for a fence. It stays open until {@link #deposed} has returned.
     *     Closing it does not end the leadership
     */
    void elected(Hold leadership) throws Exception;

    /**
     * Stops the leader's work. The election does not interrupt this method. After {@link LeaderElection#resign} or
     * {@link LeaderElection#close}, no other candidate is elected until it returns. If the lock client is closed
     * meanwhile, that holds until the lock's TTL is over. After any other loss of the lock, another process may already
     * be the leader. {@link LeaderElection#leaderOf} reports no address while this method runs.
     */
    void deposed() throws Exception;
}
