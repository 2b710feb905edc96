package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.util.List;

/** Common faults that can make processes lose their locks. */
public final class LockFaults {

    /** No fault: the processes only compete for the lock. */
    public static final LockFault NONE = new LockFault("none", LockFaults::nothing);

    /**
     * No fault, with lock clients that use the option {@code fair}. Rule L33 of the lock contract checks the order of
     * the waiters, so this test does not.
     */
    public static final LockFault NONE_FAIR = new LockFault("none, fair", true, false, LockFaults::nothing);

    /**
     * The holder's process is suspended for longer than its TTL, until another process has the lock. Then the suspended
     * process continues and writes.
     */
    public static final LockFault HOLDER_PAUSED = new LockFault("holder paused (SIGSTOP) past its TTL", run -> {
        FaultRun.Worker holder = run.keepHolder();
        holder.pause();
        long paused = System.nanoTime();
        try {
            run.awaitEntryAfter(paused);
        } finally {
            holder.resume();
        }
        run.awaitRefusalOrTtl();
        run.letHolderGo();
        return paused;
    });

    /** The holder's process is killed. */
    public static final LockFault HOLDER_KILLED = new LockFault("holder killed (kill -9)", run -> {
        FaultRun.Worker holder = run.keepHolder();
        holder.kill();
        run.letHolderGo();
        return System.nanoTime();
    });

    /** Every server is suspended for longer than the TTL. */
    public static final LockFault SERVERS_PAUSED = new LockFault("servers paused (SIGSTOP)", run -> {
        run.servers().forEach(TestServer::pause);
        try {
            run.waitTtls(1.5);
        } finally {
            run.servers().forEach(TestServer::resume);
        }
        return System.nanoTime();
    });

    /** Every server is disconnected from its network for longer than the TTL. */
    public static final LockFault SERVERS_DISCONNECTED = new LockFault("servers off their network", run -> {
        run.servers().forEach(TestServer::disconnect);
        try {
            run.waitTtls(1.5);
        } finally {
            run.servers().forEach(TestServer::reconnect);
        }
        return System.nanoTime();
    });

    /** Every server is shut down normally, as for an upgrade, and restarted with its data. */
    public static final LockFault SERVERS_STOPPED = new LockFault("servers stopped, back with their data", run -> {
        run.servers().forEach(TestServer::stop);
        run.waitTtls(0.5);
        run.restart(run.servers());
        return System.nanoTime();
    });

    /** Every server is killed and restarted with its data. */
    public static final LockFault SERVERS_KILLED = new LockFault("servers killed, back with their data", run -> {
        run.servers().forEach(TestServer::kill9);
        run.waitTtls(0.5);
        run.restart(run.servers());
        return System.nanoTime();
    });

    /**
     * Every server is killed and restarted without its data, while the holder continues to write. Another process
     * must get the lock, unless the holder can {@linkplain FaultStore#reclaimsLocks reclaim it}. If the store's fencing
     * tokens may be lower afterwards, the era of the resource's fence is raised.
     */
    public static final LockFault SERVERS_EMPTIED = new LockFault("servers killed, back without their data", run -> {
        run.keepHolder();
        run.servers().forEach(TestServer::kill9);
        run.raiseEraIfNeeded();
        run.restartEmpty(run.servers());
        long back = System.nanoTime();
        if (run.store().reclaimsLocks()) {
            run.waitTtls(4);
        } else {
            run.awaitEntryAfter(back);
            run.awaitRefusalOrTtl();
        }
        boolean another = run.hasEntryAfter(back);
        run.letHolderGo();
        return another ? back : System.nanoTime();
    });

    /** For longer than the TTL, the servers execute all requests, but their replies are lost. */
    public static final LockFault REPLIES_DROPPED = new LockFault("replies dropped", run -> {
        run.workers().forEach(worker -> worker.links().forEach(TcpProxy::dropReplies));
        run.waitTtls(1.5);
        run.workers().forEach(worker -> worker.links().forEach(TcpProxy::mend));
        return System.nanoTime();
    });

    /** The holder is disconnected from every server for longer than its TTL, and continues to write. */
    public static final LockFault HOLDER_CUT_OFF = holderCutOff("all", Integer.MAX_VALUE);

    /**
     * The holder's renewals are lost, but replies to its earlier requests still arrive late. This finds clients that
     * count their TTL from the arrival of a reply. Such a client believes that it still holds the lock when another
     * client has it.
     */
    public static final LockFault REPLIES_LATE = new LockFault("holder's renewals lost, replies late", run -> {
        Duration late = run.ttl().multipliedBy(2).dividedBy(5);
        FaultRun.Worker holder = run.watchHolder();
        run.waitTtls(1); // a first renewal may take more than one round trip
        holder.links().forEach(link -> link.delayReplies(late));
        run.waitTtls(1);
        holder.links().forEach(TcpProxy::cutRequests);
        long cut = System.nanoTime();
        run.awaitEntryAfter(cut);
        run.waitTtls(0.5);
        run.letHolderGo();
        holder.links().forEach(link -> link.delayReplies(Duration.ZERO));
        holder.links().forEach(TcpProxy::mend);
        return cut;
    });

    /** The leader of the servers is killed, and restarted after another process has acquired the lock. */
    public static final LockFault LEADER_KILLED = new LockFault("leader killed, back later", run -> {
        TestServer leader = run.leader();
        leader.kill9();
        long killed = System.nanoTime();
        run.awaitEntryAfter(killed);
        run.restart(List.of(leader));
        return killed;
    });

    /**
     * Two of five servers are killed, and a process acquires the lock with the votes of the other three. Then the two
     * dead servers and one of the three voters restart without data. These three do not know that the lock is held.
     * They are a majority, so they could give the lock to another process. The holder cannot prevent this, because its
     * connections to the first two servers are cut.
     */
    public static final LockFault VOTES_FORGOTTEN =
            new LockFault("two servers killed, they and a third back without their data", run -> {
                List<? extends TestServer> dead = run.servers().subList(0, 2);
                dead.forEach(TestServer::kill9);
                long begun = System.nanoTime();
                run.awaitEntryAfter(begun);
                List<TcpProxy> linksToThem = run.watchHolder().links().subList(0, 2);
                linksToThem.forEach(TcpProxy::cut);
                TestServer voter = run.servers().get(2);
                voter.kill9();
                run.restartEmpty(List.of(voter, dead.get(0), dead.get(1)));
                run.waitTtls(2);
                linksToThem.forEach(TcpProxy::mend);
                run.letHolderGo();
                return begun;
            });

    /** The faults for a single server. It must be able to restart with its data and without it. */
    public static final List<LockFault> OF_ONE_SERVER = List.of(
            NONE,
            HOLDER_PAUSED,
            HOLDER_KILLED,
            HOLDER_CUT_OFF,
            REPLIES_DROPPED,
            REPLIES_LATE,
            SERVERS_PAUSED,
            SERVERS_KILLED,
            SERVERS_EMPTIED);

    /** The additional faults for a cluster of three servers. */
    public static final List<LockFault> OF_THREE_MEMBERS =
            List.of(holderCutOff("one of three", 1), holderCutOff("two of three", 2), LEADER_KILLED, HOLDER_CUT_OFF);

    private static final Duration STEP = Duration.ofHours(1);

    private LockFaults() {}

    private static long nothing(FaultRun run) throws InterruptedException {
        long begun = System.nanoTime();
        run.waitTtls(1);
        return begun;
    }

    /**
     * The holder is disconnected from some servers for longer than its TTL, and continues to write.
     *
     * @param which describes these servers in the table of results, for example {@code one of three}
     * @param count the number of these servers; any number above the number of all servers means all
     */
    public static LockFault holderCutOff(String which, int count) {
        return new LockFault("holder cut off from " + which, run -> {
            FaultRun.Worker holder = run.keepHolder();
            long cut = System.nanoTime();
            holder.links().stream().limit(count).forEach(TcpProxy::cut);
            run.waitTtls(1.5);
            boolean another = run.hasEntryAfter(cut);
            holder.links().forEach(TcpProxy::mend);
            run.awaitRefusalOrTtl();
            run.letHolderGo();
            return another ? cut : System.nanoTime();
        });
    }

    /**
     * The wall clocks of some servers are set one hour forward. Meanwhile, the holder writes without checking whether
     * it still has the lock.
     *
     * @param which describes these servers in the table of results
     * @param count the number of these servers; any number above the number of all servers means all
     * @param fencedOnly whether the store may then give the lock to another process, so that only fencing tokens
     *     protect the resource
     */
    public static LockFault clocksForward(String which, int count, boolean fencedOnly) {
        return new LockFault("clock of " + which + " an hour forward", false, fencedOnly, run -> {
            run.keepHolder();
            run.setClocks(count, STEP);
            long set = System.nanoTime();
            run.waitTtls(2);
            boolean another = run.hasEntryAfter(set);
            run.letHolderGo();
            return another ? set : System.nanoTime();
        });
    }

    /**
     * The wall clocks of some servers are set one hour back, and the holder's process is killed. After two TTLs the
     * clocks are corrected.
     *
     * @param which describes these servers in the table of results
     * @param count the number of these servers; any number above the number of all servers means all
     * @param fencedOnly whether the store may then give the lock to another process, so that only fencing tokens
     *     protect the resource
     */
    public static LockFault clocksBack(String which, int count, boolean fencedOnly) {
        return new LockFault("clock of " + which + " an hour back, holder killed", false, fencedOnly, run -> {
            FaultRun.Worker holder = run.keepHolder();
            run.setClocks(count, STEP.negated());
            holder.kill();
            long killed = System.nanoTime();
            run.waitTtls(2);
            boolean another = run.hasEntryAfter(killed);
            run.setClocks(count, Duration.ZERO);
            run.letHolderGo();
            return another ? killed : System.nanoTime();
        });
    }
}
