package io.coordkit.testkit.lock.late;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests a lock backend while the network delays, repeats, reorders and drops single messages, and cuts connections.
 * Several clients acquire, cancel, extend and close locks at random. Valid holds must never overlap, tokens must rise,
 * and a lock with a minimum hold time must stay taken for that time. When the network works again, every lock must
 * become free.
 *
 * <p>A failure shows the seed and the history of the lock. The seed decides the choices of the callers and the faults
 * of the network, but not the order of threads. So a rare failure can need several runs with its seed.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class LockLateMessagesContract {
    private static final int CLIENTS = 3;
    private static final int CALLERS_PER_CLIENT = 8;
    private static final int TTLS_WITH_FAULTS = TestSize.of(2, 40);
    private static final int MIN_HOLDS = TestSize.of(50, 500);
    private static final int HISTORIES_SHOWN = 2;
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final List<UnreliableNetwork> networks = new ArrayList<>();
    private final List<LockClient> clients = new ArrayList<>();

    /**
     * Opens a new backend on the store under test, as another process would. All its messages must pass through the
     * given network. If the backend has leases, it must allow a lease of one hour.
     */
    protected abstract LockBackend openBackend(UnreliableNetwork network);

    /** The TTL of the clients, at least 400 ms. All delays, short leases and minimum times are multiples of it. */
    protected Duration ttl() {
        return Duration.ofSeconds(3);
    }

    @AfterEach
    void closeAll() {
        clients.forEach(LockClient::close);
        networks.forEach(UnreliableNetwork::close);
    }

    @Test
    @Timeout(600)
    void L80_lateAndLostMessages_neitherShareNorBlockALock() throws Exception {
        long seed = TestSize.seed(getClass());
        Random random = new Random(seed);
        LateMessagesRun run = new LateMessagesRun(ttl());
        StoreObserver observer = StoreObserver.of(run, open(run, "observer", random));
        List<Callable<Boolean>> tasks = new ArrayList<>(List.of(() -> awaitEnough(run)));
        for (int i = 1; i <= CLIENTS; i++) {
            LockClient client = open(run, "client " + i, random);
            for (int k = 1; k <= CALLERS_PER_CLIENT; k++) {
                tasks.add(new RandomLockCaller(
                        run, "caller " + i + "." + k, client, observer, new Random(random.nextLong())));
            }
        }
        networks.stream().skip(1).forEach(UnreliableNetwork::beginFaults);
        boolean enough = Crowd.run(tasks, run.ttls(TTLS_WITH_FAULTS).plus(MAX_WAIT.multipliedBy(2)))
                .get(0);
        System.out.println("L80: " + run.counts());
        if (run.violations().isEmpty()) {
            requireAllFree(observer);
        }

        List<String> violations = run.violations();
        if (!violations.isEmpty()) {
            throw new AssertionError("L80 is broken for " + violations.size() + " locks. To repeat this run, use"
                    + (TestSize.isFull() ? " -Dcoordkit.full=true" : "") + " -Dcoordkit.seed=" + seed + "\n"
                    + violations.stream().limit(HISTORIES_SHOWN).collect(Collectors.joining("\n")));
        }
        if (!enough) {
            throw new TooLate(
                    "Not in time: " + MIN_HOLDS + " holds and each other event, with seed " + seed + ": "
                            + run.counts(),
                    null);
        }
    }

    private LockClient open(LateMessagesRun run, String name, Random random) {
        UnreliableNetwork network = new UnreliableNetwork(run, name, new Random(random.nextLong()));
        networks.add(network);
        LockClient client = Locks.on(
                Patiently.open(() -> openBackend(network)),
                LockOptions.DEFAULTS.withTtl(ttl()),
                LockRuntime.standard(CoordObserver.NONE));
        clients.add(client);
        return client;
    }

    /** Ends the run when it has tested enough, or has found a violation. Returns false if it made too little progress. */
    private static boolean awaitEnough(LateMessagesRun run) {
        long began = System.nanoTime();
        long end = began + run.ttls(TTLS_WITH_FAULTS).toNanos();
        try {
            while (run.violations().isEmpty() && System.nanoTime() - end < MAX_WAIT.toNanos()) {
                if (System.nanoTime() - end > 0
                        && run.counts().getOrDefault(RandomLockCaller.HOLD, 0) >= MIN_HOLDS
                        && !run.counts().containsValue(0)) {
                    return true;
                }
                Patiently.pause(began);
            }
            return false;
        } finally {
            run.end();
        }
    }

    /** All holds are closed. After the last late request, a lock may stay taken for one TTL. */
    private void requireAllFree(StoreObserver observer) throws Exception {
        for (LockClient client : clients) {
            // Keeps the client's session alive, and with it any forgotten request. Closed with the client.
            var _ = client.mutex("session:" + UUID.randomUUID()).acquire(MAX_WAIT);
        }
        Patiently.await(
                "the last late request",
                MAX_WAIT,
                () -> networks.stream().noneMatch(UnreliableNetwork::hasLateRequests));
        observer.requireAllFree();
    }
}
