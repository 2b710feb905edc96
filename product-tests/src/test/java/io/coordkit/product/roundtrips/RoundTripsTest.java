package io.coordkit.product.roundtrips;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.product.roundtrips.Wire.Request;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Pins the round trips of the usual calls, so that a change cannot add one unseen. They are counted on the wire, also
 * those that run at the same time or after the caller has its answer. Each step, branch and transaction of the application
 * has one statement, which counts too. Background work can only add requests, so the least of several runs counts.
 */
class RoundTripsTest {
    private static final List<Row> TABLE = List.of(
            // The call, and its round trips on PostgreSQL and on MariaDB
            new Row("TCC, two participants, until confirmed", 13, 17, UsualCalls::tcc),
            new Row("TCC, one try with a result, until confirmed", 7, 11, UsualCalls::tccWithResult),
            new Row("saga with one step", 3, 5, UsualCalls::sagaWithOneStep),
            new Row("saga with three steps", 7, 13, UsualCalls::sagaWithThreeSteps),
            new Row("transaction that starts a saga, on its connection", 4, 5, UsualCalls::startInTransaction),
            new Row("signal, until its saga has ended", 5, 6, UsualCalls::signal),
            new Row("transaction with a message with a key, until deleted", 6, 8, UsualCalls::messageWithKey),
            new Row("the same without a key", 5, 7, UsualCalls::messageWithoutKey),
            new Row(
                    "a message and a signal for others, on the caller's connection",
                    5,
                    6,
                    UsualCalls::forOtherProcesses),
            new Row("two-phase commit, two databases, until committed", 7, 19, UsualCalls::twoPhase),
            new Row("the same with lazy-begin", 5, 19, UsualCalls::twoPhaseWithLazyBegin),
            new Row("free lock, acquire and release", 2, 2, UsualCalls::freeLock));

    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int TRIES = 3;
    private static final int MIN_RUNS = 3;
    private static final int MAX_RUNS = 100;

    private record Row(String name, int postgreSql, int mariaDb, Call<UsualCalls> call) {}

    /** Runs the call once, waits for all its work, and returns its requests. */
    interface Call<T> {
        List<Request> run(T on) throws Exception;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void usualCalls_onADatabase(Database kind) throws Exception {
        SoftAssertions all = new SoftAssertions();
        try (UsualCalls calls = new UsualCalls(kind)) {
            for (Row row : TABLE) {
                int expected = kind == Database.POSTGRESQL ? row.postgreSql() : row.mariaDb();
                List<Request> least = least(expected, calls, row.call());
                all.assertThat(least.size())
                        .as("%s%n%s", row.name(), show(least))
                        .isEqualTo(expected);
            }
        }
        all.assertAll();
    }

    @ParameterizedTest
    @CsvSource({"REDIS, 2", "ETCD, 2"})
    void freeLock_onAnotherStore(LockStore store, int expected) throws Exception {
        String name = UUID.randomUUID().toString();
        try (Wire wire = new Wire(store.uri());
                LockClient locks = Locks.open(wire.uriOf(store.uri()));
                LockClient direct = Locks.open(store.uri())) {
            List<Request> least = least(expected, name, lock -> UsualCalls.freeLock(wire, locks, direct, lock));

            assertThat(least.size()).as("%s", show(least)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MARIADB"})
    void leaseWithinTheTtl_andARefusedTry_needNoFurtherRequest(LockStore store) throws Exception {
        String name = UUID.randomUUID().toString();
        String uri = store.uri();
        try (Wire wire = new Wire(uri);
                LockClient locks = Locks.open(wire.uriOf(uri));
                LockClient other = Locks.open(uri)) {
            Mutex leased = locks.mutex(name).withLease(LockOptions.DEFAULTS.ttl());
            List<Request> lease = least(
                    2,
                    leased,
                    lock -> UsualCalls.record(wire, () -> lock.acquire(WAIT).closeAndWait(WAIT)));
            assertThat(lease.size()).as("%s", show(lease)).isEqualTo(2);

            try (Hold _ = other.mutex(name).acquire(WAIT)) {
                int each =
                        store == LockStore.REDIS ? 1 : 2; // the database is also asked for how long the lock is taken
                List<Request> tries = least(
                        TRIES * each,
                        locks.mutex(name),
                        lock -> UsualCalls.record(wire, () -> {
                            for (int i = 0; i < TRIES; i++) {
                                assertThat(lock.tryAcquire()).isEmpty();
                            }
                        }));
                assertThat(tries.size()).as("%s", show(tries)).isEqualTo(TRIES * each);
            }
        }
    }

    static <T> List<Request> least(int expected, T on, Call<T> call) throws Exception {
        List<Request> least = call.run(on);
        for (int run = 1; run < MIN_RUNS || (least.size() > expected && run < MAX_RUNS); run++) {
            List<Request> next = call.run(on);
            least = next.size() < least.size() ? next : least;
        }
        return least;
    }

    static String show(List<Request> requests) {
        return requests.stream()
                .map(request -> "  connection %d: %.200s%n".formatted(request.connection(), request.text()))
                .collect(Collectors.joining());
    }
}
