package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.TestDatabase.pool;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What waiting costs the database, and how waiters hear of a release if a notification does not help them. */
@CoordkitServers
@Tag("extended")
class SqlWaitersTest {
    private static final int CLIENTS = TestSize.of(25, 100);
    /** After this time, polling has reached its longest interval. */
    private static final Duration LONG_WAIT = SqlWakeups.MAX_POLL.multipliedBy(10);

    private static final Duration MEASURED = Duration.ofSeconds(5);
    /** How often the lock is released on PostgreSQL during the measurement. */
    private static final int RELEASES = 5;
    /** The release, the next request, and those of three waiters that look at the lock. */
    private static final int QUERIES_PER_RELEASE = 5;

    @Test
    void manyWaitingClients_costFewQueries(PostgreSqlServer postgreSql, MariaDbServer mariaDb) throws Exception {
        try (Crowd notified = new Crowd(postgreSql);
                Crowd polling = new Crowd(mariaDb)) {
            Thread.sleep(LONG_WAIT.toMillis());
            Patiently.await("the listener", LONG_WAIT.multipliedBy(6), notified.hasListened::get);
            long began = System.nanoTime();
            long pollingBefore = polling.statements.statements();
            int reservingBefore = polling.reserving.get();
            LongSummaryStatistics notifiedCost = new LongSummaryStatistics();
            for (int i = 0; i < RELEASES; i++) {
                long before = notified.statements.statements();
                notified.handOver();
                Thread.sleep(MEASURED.dividedBy(RELEASES).toMillis());
                notifiedCost.accept(notified.statements.statements() - before);
            }
            long pollingCost = polling.statements.statements() - pollingBefore;
            int reservingCost = polling.reserving.get() - reservingBefore;
            Duration measured = Duration.ofNanos(System.nanoTime() - began);
            System.out.printf(
                    Locale.ROOT,
                    "%d clients that wait for one lock cost %.0f queries per second on PostgreSQL, %.0f on MariaDB%n",
                    CLIENTS,
                    1000.0 * notifiedCost.getSum() / measured.toMillis(),
                    1000.0 * pollingCost / measured.toMillis());
            // Each client sends one query per interval, and one more at most because of when the measurement begins.
            // All clients also poll when the listener exchanges its connection, or a hand-over is slow. That can only
            // add queries, so the cheapest release counts.
            long usualPolls = (measured.dividedBy(SqlWakeups.POLL_WITH_NOTIFICATIONS) + 1) * CLIENTS;
            assertThat(notifiedCost.getMin())
                    .isPositive()
                    .isLessThanOrEqualTo(usualPolls / RELEASES + QUERIES_PER_RELEASE);
            assertThat(polling.wakeUps)
                    .as("wake-ups although the lock was never free")
                    .hasValue(0);
            long polls = pollingCost - reservingCost;
            assertThat(polls).isPositive().isLessThanOrEqualTo((measured.dividedBy(SqlWakeups.MAX_POLL) + 1) * CLIENTS);
            // A reservation takes two statements. All clients that poll at the same moment may renew it.
            assertThat(reservingCost / 2L).isPositive().isLessThan(polls * 3 / 4);
        }
    }

    /** Clients that wait for a lock that another one holds, with a data source in common. */
    private static final class Crowd implements AutoCloseable {
        private final AtomicInteger reserving = new AtomicInteger();
        private final AtomicBoolean hasListened = new AtomicBoolean();
        private final WatchedDataSource statements = new WatchedDataSource(sql -> {
            if (sql.equals("LISTEN " + PostgreSqlNotifications.CHANNEL)) {
                hasListened.set(true);
            }
            if (sql.startsWith("SELECT name FROM") || sql.contains("SET reserved_until")) {
                reserving.incrementAndGet();
            }
            return sql;
        });
        private final AtomicInteger wakeUps = new AtomicInteger();
        private final HikariDataSource pool;
        private final List<LockBackend> clients = new ArrayList<>();
        private final List<Candidacy> requests = new ArrayList<>();

        Crowd(SqlServer server) throws Exception {
            pool = pool(server.createDatabase("crowd"), CLIENTS + 10);
            DataSource source = statements.over(pool);
            for (int i = 0; i <= CLIENTS; i++) {
                LockBackend client = new SqlLockBackend(SqlDatabase.open(source, Optional.empty(), () -> {}));
                clients.add(client);
                requests.add(client.stand("a", TTL, wakeUps::incrementAndGet));
                assertThat(answer(requests.get(i).request()))
                        .isInstanceOf(i == 0 ? Answer.Granted.class : Answer.Pending.class);
            }
        }

        /** Releases the lock, and gives it to the client that has waited longest. */
        void handOver() throws Exception {
            answer(requests.remove(0).abandon());
            assertThat(answer(requests.get(0).request())).isInstanceOf(Answer.Granted.class);
        }

        @Override
        public void close() {
            clients.forEach(LockBackend::close);
            pool.close();
        }
    }

    /** A proxy may accept LISTEN, but deliver no notifications. */
    @Test
    void withoutNotifications_aReleaseIsFoundByPolling(PostgreSqlServer server) throws Exception {
        WatchedDataSource deaf = new WatchedDataSource(sql -> sql.startsWith("LISTEN") ? "LISTEN nothing" : sql);
        try (HikariDataSource pool = pool(server.createDatabase("deaf"), 12);
                LockClient holding = SqlLocks.using(pool);
                LockClient waiting = SqlLocks.using(deaf.over(pool))) {
            Hold held = holding.mutex("a").acquire(MAX_WAIT);
            CompletableFuture<Hold> next = waiting.mutex("a").acquireAsync(MAX_WAIT);
            Thread.sleep(Duration.ofSeconds(2).toMillis()); // the client notices after 1 s that nothing is delivered
            held.close();
            next.get(SqlWakeups.POLL_WITH_NOTIFICATIONS.toMillis(), TimeUnit.MILLISECONDS)
                    .close();
        }
    }

    /** The lock is released after the waiter has queued for it, and before the waiter's client listens. */
    @Test
    void aNotificationThatComesTooEarly_doesNotDelayItsWaiter(PostgreSqlServer server) throws Exception {
        // The lock stays reserved for the waiter. Otherwise the waiter would also find it when the reservation ends.
        WatchedDataSource reserving = new WatchedDataSource(sql -> sql.replace("+ 1000 END", "+ 600000 END"));
        try (HikariDataSource pool = pool(server.createDatabase("early"), 12);
                LockBackend backend =
                        new SqlLockBackend(SqlDatabase.open(reserving.over(pool), Optional.empty(), () -> {}))) {
            Candidacy holder = backend.stand("a", TTL, () -> {});
            assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
            AtomicInteger listens = new AtomicInteger();
            WatchedDataSource late = new WatchedDataSource(sql -> {
                if (sql.startsWith("LISTEN") && listens.incrementAndGet() == 2) { // the first one is for the probe
                    holder.abandon().toCompletableFuture().join();
                }
                return sql;
            });
            try (LockClient client = SqlLocks.using(late.over(pool))) {
                CompletableFuture<Hold> next = client.mutex("a").acquireAsync(MAX_WAIT);
                next.get(MAX_WAIT.dividedBy(2).toMillis(), TimeUnit.MILLISECONDS)
                        .close();
            }
        }
    }

    /** As above, but the waiter's client is so slow that the reservation ends, and another client takes the lock. */
    @Test
    void aWaiterThatHasMissedItsTurn_queuesAgain(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("missed"));
        try (HikariDataSource pool = pool(database.url(), 12);
                LockBackend backend = database.open()) {
            Candidacy first = backend.stand("a", TTL, () -> {});
            Candidacy second = backend.stand("a", TTL, () -> {});
            assertThat(answer(first.request())).isInstanceOf(Answer.Granted.class);
            CountDownLatch overtaken = new CountDownLatch(1);
            AtomicInteger requests = new AtomicInteger();
            WatchedDataSource late = new WatchedDataSource(sql -> {
                boolean isPoll = sql.contains("array_to_string(waiters")
                        || (sql.contains("array_append") && requests.incrementAndGet() > 1);
                if (isPoll && overtaken.getCount() > 0) {
                    first.abandon().toCompletableFuture().join();
                    Patiently.await(
                            "the end of the reservation",
                            MAX_WAIT,
                            () -> second.requestOnce().toCompletableFuture().join() instanceof Answer.Granted);
                    overtaken.countDown();
                }
                return sql;
            });
            try (LockClient client = SqlLocks.using(late.over(pool))) {
                CompletableFuture<Hold> next = client.mutex("a").acquireAsync(TTL);
                assertThat(overtaken.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS))
                        .isTrue();
                Patiently.await(
                        "the waiter is in the queue again", MAX_WAIT.dividedBy(2), () -> database.waiters("a") == 1);
                answer(second.abandon());
                answer(next).close();
            }
        }
    }

    /** A waiter leaves while its client is about to reserve the lock for it. */
    @Test
    void aReservationThatComesTooLate_doesNotKeepAFreeLockFromOthers() throws Exception {
        String url = "jdbc:h2:mem:late;DB_CLOSE_DELAY=-1";
        AtomicReference<Candidacy> leaving = new AtomicReference<>();
        CountDownLatch polledAgain = new CountDownLatch(1);
        WatchedDataSource watched = new WatchedDataSource(sql -> {
            if (sql.contains("+ 2000 WHERE")) {
                Candidacy waiter = leaving.getAndSet(null);
                if (waiter != null) {
                    waiter.abandon().toCompletableFuture().join();
                }
            } else if (sql.startsWith("SELECT name") && leaving.get() == null) {
                polledAgain.countDown();
            }
            return sql.replace("+ 2000 WHERE", "+ 600000 WHERE");
        });
        try (HikariDataSource pool = pool(url, 12);
                LockBackend holding = new TestDatabase(url).open();
                LockBackend waiting =
                        new SqlLockBackend(SqlDatabase.open(watched.over(pool), Optional.empty(), () -> {}))) {
            Candidacy holder = holding.stand("a", TTL, () -> {});
            assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
            assertThat(answer(holding.stand("b", TTL, () -> {}).request())).isInstanceOf(Answer.Granted.class);
            Candidacy first = waiting.stand("a", TTL, () -> {});
            leaving.set(first);
            assertThat(answer(first.request())).isInstanceOf(Answer.Pending.class);
            // This waiter stays, so that the client polls again after the late reservation.
            assertThat(answer(waiting.stand("b", TTL, () -> {}).request())).isInstanceOf(Answer.Pending.class);
            assertThat(polledAgain.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS))
                    .isTrue();
            answer(holder.abandon());
            assertThat(answer(holding.stand("a", TTL, () -> {}).requestOnce())).isInstanceOf(Answer.Granted.class);
        }
    }

    @Test
    void eightDeadWaiters_delayTheNextOneOnlyForAShortTime(PostgreSqlServer server) throws Exception {
        TestDatabase database = new TestDatabase(server.createDatabase("dead"));
        Duration shortTime = SqlWakeups.POLL_WITH_NOTIFICATIONS.minusSeconds(1);
        String name = "a";
        try (LockBackend backend = database.open();
                LockClient client = Locks.on(
                        database.open(), LockOptions.DEFAULTS.withTtl(TTL), LockRuntime.standard(CoordObserver.NONE))) {
            Candidacy holder = backend.stand(name, TTL, () -> {});
            assertThat(answer(holder.request())).isInstanceOf(Answer.Granted.class);
            for (int dead = 0; dead < 8; dead++) {
                assertThat(answer(backend.stand(name, TTL, () -> {}).request())).isInstanceOf(Answer.Pending.class);
            }
            CompletableFuture<Hold> next = client.mutex(name).acquireAsync(MAX_WAIT);
            Thread.sleep(Duration.ofMillis(500).toMillis());
            long releasedAt = System.nanoTime();
            answer(holder.abandon());
            next.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).close();
            TooLate.check(releasedAt + shortTime.toNanos(), "the next waiter gets the lock before its poll");
        }
    }
}
