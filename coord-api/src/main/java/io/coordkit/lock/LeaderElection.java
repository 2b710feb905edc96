package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LeaderMarker;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One candidate in a leader election. Among all candidates with the same election name, in all processes, only one is
 * the leader at a time, within the backend's {@link LockGuarantees}. There are two kinds of candidates, which can take
 * part in the same election. Each has a daemon thread of its own, and queues again after each term.
 *
 * <ul>
 *   <li>{@link #join}: the candidate leads until it resigns or loses its lock, and callbacks start and stop its work.
 *   <li>{@link #stand}: the candidate leads until {@link Leader#lead} returns.
 * </ul>
 *
 * <p>The leader holds the lock that has the name of the election. A former leader whose process was paused may believe
 * that it still leads, until it calls {@link Hold#check}. Only the fencing token of the lock protects writes at all
 * times, and only if the resource checks it.
 *
 * <p>Thread-safe. A candidate leaves the election with {@link #close}.
 */
public final class LeaderElection implements AutoCloseable {
    private final Candidate candidate;

    private LeaderElection(Candidate candidate) {
        this.candidate = candidate;
    }

    private static LeaderElection start(Mutex mutex, LeaderTerm.Work work) {
        Candidate candidate = new Candidate(mutex, work);
        candidate.start();
        return new LeaderElection(candidate);
    }

    /**
     * Creates a candidate that leads until it resigns, is closed, or loses its lock. It joins the election at once.
     *
     * @param locks the lock client; the caller closes it after the election
     * @param name the name of the election, and of the lock that the leader holds
     * @param address what {@link #leaderOf} tells other processes, such as a host and port; empty for nothing. It becomes
     *     part of the name of a second lock, {@code NAME/leader/TOKEN/ADDRESS}, so it must contain no secret
     * @throws IllegalArgumentException if the name and the address have more than 996 bytes of UTF-8 together
     */
    public static LeaderElection join(LockClient locks, String name, String address, LeaderListener listener) {
        Mutex mutex = locks.mutex(name);
        LeaderMarker.check(name, address);
        return start(mutex, new ListenerWork(locks, name, address, Objects.requireNonNull(listener, "listener")));
    }

    /**
     * Creates a candidate that leads for as long as {@link Leader#lead} runs. It joins the election at once.
     *
     * @param locks the lock client; the caller closes it after the election
     * @param name the name of the election, and of the lock that the leader holds
     * @param leader the work of the leader
     */
    public static LeaderElection stand(LockClient locks, String name, Leader leader) {
        return start(locks.mutex(name), term -> {
            try (Hold leadership = term.begin()) {
                leader.lead(leadership);
            }
        });
    }

    /**
     * Reads the leader of an election from the store. The caller need not be a candidate. The answer is only a hint: after
     * a crash, it names the dead leader for up to one TTL.
     *
     * <p>A call inspects two locks. Until this client knows the leader's address, it lists locks instead, for which the
     * store may scan all its keys. So do not poll for a leader that has no address.
     *
     * @return empty if there is no leader
     * @throws io.coordkit.BackendUnreachableException if the store did not answer
     * @throws io.coordkit.ConfigurationException if an application's own backend does not support inspection
     */
    public static Optional<LeaderStatus> leaderOf(LockClient locks, String name) throws InterruptedException {
        return locks.admin().leaderOf(name);
    }

    /** Returns whether this candidate is the leader now, without a call to the store. */
    public boolean isLeader() {
        return token().isPresent();
    }

    /**
     * Returns the leader's fencing token if this candidate is the leader now, and empty otherwise. This method does not
     * call the store.
     */
    public OptionalLong token() {
        return candidate.token();
    }

    /**
     * Waits until this candidate is the leader. {@link LeaderListener#elected} may still be running then.
     *
     * @return false if the timeout has passed, or the candidate has left the election
     */
    public boolean await(Duration timeout) throws InterruptedException {
        return candidate.await(timeout);
    }

    /**
     * Ends this candidate's term, and does nothing if it has none. The candidate stays in the election, but lets the
     * others go first for 3 seconds. This method stops the leader's code as {@link #close} does, and waits as long.
     * So do not call it from work for whose end {@link LeaderListener#deposed} waits.
     */
    public void resign() {
        candidate.resign();
    }

    /**
     * Leaves the election. If this candidate is the leader, {@link Leader#lead} is interrupted, or
     * {@link LeaderListener#deposed} is called. The candidate keeps the lock until that method returns. This method waits
     * up to 5 seconds for that. If that method also outlasts {@link LockClient#close}, the lock expires after its TTL.
     * Idempotent.
     */
    @Override
    public void close() {
        candidate.close();
    }
}
