package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that releases a lock and requests it again at once must not keep it from the others. */
@CoordkitServers
@Tag("extended")
class GreedyClientTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    /** The lock is free only for a small part of the time, so a waiter that polls rarely finds it free by chance. */
    private static final Duration HELD = Duration.ofMillis(50);

    @Test
    void onPostgreSql_eachReleaseGoesToTheWaiter(PostgreSqlServer server) throws Exception {
        assertTurns(server.createDatabase("greedy"), 20, 1);
    }

    @Test
    void onMariaDb_theWaiterGetsItsTurn(MariaDbServer server) throws Exception {
        assertTurns(server.createDatabase("greedy"), 3, 15);
    }

    @Test
    void onH2_theWaiterGetsItsTurn() throws Exception {
        assertTurns("jdbc:h2:mem:greedy;DB_CLOSE_DELAY=-1", 3, 15);
    }

    /** @param usual how often the greedy client usually gets the lock again while the other one waits for its turn */
    private static void assertTurns(String url, int turns, int usual) throws Exception {
        AtomicBoolean stopped = new AtomicBoolean();
        Semaphore held = new Semaphore(0);
        try (LockClient greedy = SqlLocks.connect(url);
                LockClient other = SqlLocks.connect(url)) {
            CompletableFuture<Void> loop = CompletableFuture.runAsync(() -> takeAgainAndAgain(greedy, held, stopped));
            List<Integer> overtaken = new ArrayList<>();
            for (int turn = 0; turn < turns; turn++) {
                held.drainPermits();
                held.acquire(); // the greedy client has just got the lock
                try (Hold hold = other.mutex("a").acquire(MAX_WAIT)) {
                    overtaken.add(held.availablePermits());
                    hold.check();
                }
            }
            stopped.set(true);
            loop.join();
            // Not the sum, because a busy machine may delay the waiter in one turn for long.
            assertThat(overtaken.stream().sorted().toList().get(turns / 2))
                    .as("the median of %s", overtaken)
                    .isLessThanOrEqualTo(5 * usual);
        } finally {
            stopped.set(true);
        }
    }

    private static void takeAgainAndAgain(LockClient client, Semaphore held, AtomicBoolean stopped) {
        while (!stopped.get()) {
            try (Hold hold = client.mutex("a").acquire(MAX_WAIT)) {
                held.release();
                Thread.sleep(HELD.toMillis());
                hold.check();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void aDeadWaiter_delaysTheLastHolderOnlyForAShortTime(PostgreSqlServer server) throws Exception {
        for (String url : List.of(server.createDatabase("dead_waiter"), "jdbc:h2:mem:dead;DB_CLOSE_DELAY=-1")) {
            try (LockClient holder = SqlLocks.connect(url)) {
                Hold hold = holder.mutex("a").acquire(MAX_WAIT);
                LockBackend dead = new TestDatabase(url).open();
                Answer answer = dead.stand("a", MAX_WAIT, () -> {})
                        .request()
                        .toCompletableFuture()
                        .get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
                assertThat(answer).isInstanceOf(Answer.Pending.class);
                Thread.sleep(Duration.ofSeconds(1).toMillis()); // until it has reserved the lock
                dead.close(); // without withdrawing its request
                hold.close();
                holder.mutex("a").acquire(MAX_WAIT.dividedBy(2)).close(); // the dead request has twice this TTL
            }
        }
    }
}
