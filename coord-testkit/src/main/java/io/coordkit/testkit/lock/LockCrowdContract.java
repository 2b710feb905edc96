package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests a lock backend with a thousand waiters for one lock. Handing the lock over to the next waiter must not take
 * more commands in the store than it does with ten waiters.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class LockCrowdContract {
    private static final int FEW = 10;
    private static final int MANY = 1000;

    /** How many clients compete, each with one waiter. Opening a thousand clients takes much processor time. */
    private static final int MANY_CLIENTS = TestSize.of(200, MANY);

    /**
     * The limit for the commands of a hand-over among many waiters, as a multiple of those among ten. It allows for
     * noise. If a release woke all waiters, the multiple would be greater than 10.
     */
    private static final int NOISE = 3;

    /** A TTL so long that no client repeats a request or renews a lock during the test. */
    protected static final Duration TTL = Duration.ofMinutes(10);

    private final List<AutoCloseable> opened = new ArrayList<>();

    /**
     * Opens a new backend on the store under test, as another process would. The test opens hundreds of backends, which
     * may share connections.
     */
    protected abstract LockBackend openBackend();

    /** How many commands the store has executed so far, for all clients together. */
    protected abstract long commandsServed();

    /** The maximum wait for the next holder. */
    protected Duration patience() {
        return Duration.ofSeconds(60);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void L37_aHandOverAmongManyClients_costsNoMoreThanAmongTen() throws Exception {
        double few = commandsPerHandOver(FEW);
        double many = commandsPerHandOver(MANY_CLIENTS);
        print(FEW + " clients", few);
        print(MANY_CLIENTS + " clients", many);
        assertThat(few).as("commands per hand-over among %d", FEW).isPositive();
        assertThat(many).as("commands per hand-over among %d", MANY_CLIENTS).isLessThan(NOISE * few);
    }

    @Test
    void L37_aHandOverAmongAThousandWaitersOfTenClients_costsNoMore() throws Exception {
        double few = commandsPerHandOver(FEW);
        String name = "crowd:" + UUID.randomUUID();
        List<LockClient> clients = new ArrayList<>();
        for (int i = 0; i < FEW; i++) {
            LockClient client = Locks.on(
                    openBackend(), LockOptions.DEFAULTS.withTtl(TTL), LockRuntime.standard(CoordObserver.NONE));
            opened.add(client);
            clients.add(client);
        }
        Hold first = clients.get(0).mutex(name).acquire(patience());
        List<CompletableFuture<Void>> served = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            served.add(clients.get(i % FEW)
                    .mutex(name)
                    .acquireAsync(patience().multipliedBy(2))
                    .thenAccept(Hold::close));
        }
        long before = commandsServed();
        first.close();
        CompletableFuture.allOf(served.toArray(CompletableFuture<?>[]::new))
                .get(patience().multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
        double many = (double) (commandsServed() - before) / MANY;
        print(MANY + " waiters of " + FEW + " clients", many);
        assertThat(many).isLessThan(NOISE * few);
    }

    /**
     * Queues the given number of requests behind one holder. Then each holder releases the lock as soon as it has it.
     * Returns how many commands the store executed for each hand-over, on average.
     */
    private double commandsPerHandOver(int candidates) throws Exception {
        String name = "crowd:" + UUID.randomUUID();
        BlockingQueue<QueuedRequest> granted = new LinkedBlockingQueue<>();
        List<QueuedRequest> crowd = new ArrayList<>();
        for (int i = 0; i <= candidates; i++) {
            LockBackend backend = openBackend();
            opened.add(backend);
            crowd.add(new QueuedRequest(backend, name, TTL, granted));
        }
        QueuedRequest holder = crowd.get(0);
        holder.enter(patience());
        assertThat(granted.poll()).as("the first grant").isSameAs(holder);
        for (QueuedRequest each : crowd.subList(1, crowd.size())) {
            each.enter(patience());
        }
        assertThat(granted).as("granted beside the holder").isEmpty();

        long before = commandsServed();
        for (int left = candidates; left > 0; left--) {
            long grant = holder.grant();
            holder.leave(patience());
            holder = granted.poll(patience().toMillis(), TimeUnit.MILLISECONDS);
            assertThat(holder).as("the next of %d waiters", left).isNotNull();
            assertThat(holder.grant()).as("the next grant").isGreaterThan(grant);
        }
        long commands = commandsServed() - before;
        holder.leave(patience());
        assertThat(granted).as("granted twice").isEmpty();
        return (double) commands / candidates;
    }

    private static void print(String waiters, double commands) {
        System.out.printf(Locale.ROOT, "L37: %s: %.2f commands per hand-over%n", waiters, commands);
    }
}
