package io.coordkit.lock;

/**
 * The work that a process does while it is the elected leader; see {@link LeaderElection#stand}.
 */
@FunctionalInterface
public interface Leader {

    /**
     * Does the leader's work. The leadership ends when this method returns. The thread is interrupted when the
     * leadership is lost, when the candidate resigns, and when the election is closed. The method must then return, because another process may
     * already be the leader.
     *
     * @param leadership the lock that the leader holds. Its fencing token is greater than the tokens of all earlier
     *     leaders. Closing this hold does not end the leadership before the method returns
     */
    void lead(Hold leadership) throws Exception;
}
