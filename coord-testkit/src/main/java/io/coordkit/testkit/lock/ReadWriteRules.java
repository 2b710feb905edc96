package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Tests read-write locks, if the backend promises them. Part of {@link LockBackendContract}. */
abstract class ReadWriteRules extends MultiLockAndLeaderRules {
    private static final int ROUNDS = 15;

    /** A client of the read-write lock that shares only the store with other clients, as in another process. */
    private final class ReadWriteClient {
        private final DelegatingBackend wire = new DelegatingBackend(openBackend());
        private final LockClient client;
        private final Set<Candidacy> everQueued = ConcurrentHashMap.newKeySet();
        private final BlockingQueue<Candidacy> queued = new LinkedBlockingQueue<>();

        ReadWriteClient(Duration ttl) {
            this.client = client(wire, ttl);
            wire.onPending(candidacy -> {
                if (everQueued.add(candidacy)) {
                    queued.add(candidacy);
                }
            });
        }

        Mutex read() {
            return client.readWrite(name).read();
        }

        Mutex write() {
            return client.readWrite(name).write();
        }

        /** Requests the read lock or the write lock. Returns when the request is in the store's queue. */
        CompletableFuture<Hold> waiting(Mutex side) throws InterruptedException {
            queued.clear();
            CompletableFuture<Hold> waiting = side.acquireAsync(LONG_WAIT);
            if (queued.poll(patience().toMillis(), TimeUnit.MILLISECONDS) == null) {
                throw new TooLate("Not within " + patience() + ": the request is queued", null);
            }
            return waiting;
        }
    }

    /** A test with two clients of one read-write lock. */
    private interface TwoClients {
        void run(ReadWriteClient mine, ReadWriteClient other) throws Exception;
    }

    /** Runs the test if the backend promises read-write locks. Otherwise checks that the backend rejects them. */
    private void withTwoClients(Duration ttl, TwoClients body) throws Exception {
        ReadWriteClient mine = new ReadWriteClient(ttl);
        LockGuarantees guarantees = mine.client.guarantees();
        if (guarantees.has(LockGuarantee.READ_WRITE)) {
            body.run(mine, new ReadWriteClient(ttl));
        } else {
            assertThatThrownBy(() -> mine.client.readWrite(name))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("READ_WRITE")
                    .hasMessageContaining(guarantees.backend());
            Conformance.notPromised(
                    getClass(), LockGuarantee.READ_WRITE, "L50", "L51", "L52", "L53", "L54", "L55", "L56");
        }
    }

    @Rule
    void L50_manyReadersOrOneWriter() throws Exception {
        withTwoClients(LONG_TTL, (mine, other) -> {
            List<Hold> readers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                readers.add(mine.read().acquire(patience()));
                readers.add(other.read().acquire(patience()));
            }
            assertThat(readers).allMatch(Hold::isHeld);
            assertThat(mine.write().tryAcquire()).as("a writer beside readers").isEmpty();
            assertThat(Patiently.tryAcquire(other.write(), A_WHILE))
                    .as("a writer beside readers")
                    .isEmpty();
            readers.forEach(Hold::close);
            try (Hold writer = mine.write().acquire(patience())) {
                assertThat(other.read().tryAcquire())
                        .as("a reader beside a writer")
                        .isEmpty();
                assertThat(mine.read().tryAcquire())
                        .as("a reader beside a writer")
                        .isEmpty();
                assertThat(other.write().tryAcquire()).as("a second writer").isEmpty();
                writer.check();
            }
            assertExclusion(mine, other);
            client(LONG_TTL).mutex(name).acquire(patience()).close();
        });
    }

    /**
     * Checks with threads of two clients that no reader has the lock together with a writer, and that no two writers
     * have it at once.
     */
    private void assertExclusion(ReadWriteClient mine, ReadWriteClient other) throws Exception {
        AtomicInteger reading = new AtomicInteger();
        AtomicInteger writing = new AtomicInteger();
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (ReadWriteClient process : List.of(mine, other)) {
            threads.add(inThread(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    try (Hold hold = process.read().acquire(patience())) {
                        reading.incrementAndGet();
                        assertThat(writing.get()).as("writers beside a reader").isZero();
                        hold.check();
                        reading.decrementAndGet();
                    }
                }
            }));
            threads.add(inThread(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    try (Hold hold = process.write().acquire(patience())) {
                        assertThat(writing.incrementAndGet()).as("writers").isEqualTo(1);
                        assertThat(reading.get()).as("readers beside a writer").isZero();
                        hold.check();
                        writing.decrementAndGet();
                    }
                }
            }));
        }
        for (CompletableFuture<Void> thread : threads) {
            thread.get(patience().multipliedBy(3).toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Rule
    void L51_readersShareOneToken_betweenThoseOfTheWriters() throws Exception {
        withTwoClients(LONG_TTL, (mine, other) -> {
            long written;
            CompletableFuture<Hold> early;
            try (Hold writer = mine.write().acquire(patience())) {
                written = writer.token();
                early = other.waiting(other.read());
                assertThatThrownBy(() -> early.get(A_WHILE.toMillis(), TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);
            }
            try (Hold first = answer(early);
                    Hold second = mine.read().acquire(patience())) {
                long read = first.token();
                assertThat(read).isGreaterThan(written);
                assertThat(second.token()).isEqualTo(read);
                assertThat(mine.write().tryAcquire())
                        .as("a writer that gives up")
                        .isEmpty();
                try (Hold third = other.read().acquire(patience())) {
                    assertThat(third.token()).isEqualTo(read);
                }
            }
            try (Hold next = other.write().acquire(patience())) {
                assertThat(next.token()).isGreaterThan(written + 1);
                written = next.token();
            }
            Hold one = mine.read().acquire(patience());
            Hold two = other.read().acquire(patience());
            assertThat(one.token()).isEqualTo(two.token()).isGreaterThan(written);
            one.close(); // the first reader has left, and the token stays the same
            try (Hold three = mine.read().acquire(patience())) {
                assertThat(three.token()).isEqualTo(two.token());
            }
            two.close();
            try (Hold last = mine.write().acquire(patience())) {
                assertThat(last.token()).isGreaterThan(two.token());
            }
        });
    }

    @Rule
    void L51_aLateWriterGetsANewGrant() throws Exception {
        withTwoClients(shortTtl(), (mine, other) -> {
            Candidacy writer = mine.wire.readWrite().orElseThrow().stand(name, Access.WRITE, shortTtl(), () -> {});
            Candidacy reader = other.wire.readWrite().orElseThrow().stand(name, Access.READ, LONG_TTL, () -> {});
            long first = awaitGrant(writer);
            long read = awaitGrant(reader); // granted when the TTL of the writer has passed
            assertThat(read).isGreaterThanOrEqualTo(first);
            assertThat(answer(writer.request())).isInstanceOf(Answer.Pending.class);
            answer(reader.abandon());
            assertThat(awaitGrant(writer)).isGreaterThan(read);
            answer(writer.abandon());
        });
    }

    private long awaitGrant(Candidacy candidacy) {
        AtomicLong grant = new AtomicLong();
        Patiently.await("the grant", patience(), () -> {
            if (candidacy.request().toCompletableFuture().join() instanceof Answer.Granted granted) {
                grant.set(granted.grant());
            }
            return grant.get() != 0;
        });
        return grant.get();
    }

    @Rule
    void L52_noRequestOvertakesAWaitingWriter() throws Exception {
        withTwoClients(LONG_TTL, (mine, other) -> {
            Hold reader = mine.read().acquire(patience());
            CompletableFuture<Hold> writer = other.waiting(other.write());
            CompletableFuture<Hold> late = mine.waiting(mine.read());
            assertThat(mine.read().tryAcquire()).as("a reader behind a writer").isEmpty();
            assertThat(late).isNotDone();
            assertThat(writer).isNotDone();
            reader.close();
            try (Hold written = writer.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(late).isNotDone();
                written.check();
            }
            late.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        });
    }

    @Rule
    void L53_readersThatWaitTogetherGetTheLockTogether() throws Exception {
        withTwoClients(LONG_TTL, (mine, other) -> {
            Hold writer = mine.write().acquire(patience());
            List<CompletableFuture<Hold>> readers =
                    List.of(mine.waiting(mine.read()), other.waiting(other.read()), other.waiting(other.read()));
            CompletableFuture<Hold> next = mine.waiting(mine.write());
            assertThat(readers).noneMatch(CompletableFuture::isDone);
            writer.close();
            for (CompletableFuture<Hold> reader : readers) {
                reader.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS);
            }
            assertThat(next).isNotDone();
            for (CompletableFuture<Hold> reader : readers) {
                reader.join().close();
            }
            next.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        });
    }

    @Rule
    void L54_aDeadReaderBlocksForAtMostOneTtl() throws Exception {
        withTwoClients(shortTtl(), (mine, other) -> {
            ReadWriteClient dead = new ReadWriteClient(shortTtl());
            dead.read().acquire(patience());
            CountDownLatch died = new CountDownLatch(1);
            dead.wire.onPending(candidacy -> {
                dead.wire.cutAll(); // at once, so that the reader's lock cannot expire before
                died.countDown();
            });
            CompletableFuture<Hold> deadWriter = dead.write().acquireAsync(LONG_WAIT);
            await("the writer is queued", died, patience());
            long diedAt = System.nanoTime();
            // The writer and the reader may get the lock in any order, since each releases it at once.
            CompletableFuture<Void> writer =
                    mine.write().acquireAsync(LONG_WAIT).thenAccept(Hold::close);
            CompletableFuture<Void> reader =
                    other.read().acquireAsync(LONG_WAIT).thenAccept(Hold::close);
            writer.get(shortTtl().multipliedBy(10).toMillis(), TimeUnit.MILLISECONDS);
            reader.get(shortTtl().multipliedBy(10).toMillis(), TimeUnit.MILLISECONDS);
            System.out.printf(
                    "%s: a dead reader and a dead writer blocked for %d ms with a TTL of %d ms%n",
                    getClass().getSimpleName(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - diedAt),
                    shortTtl().toMillis());
            assertThat(deadWriter.isDone() && !deadWriter.isCompletedExceptionally())
                    .as("the dead writer got the lock")
                    .isFalse();
        });
    }

    @Rule
    void L55_ifAWriterGivesUp_theRequestsBehindItProceed() throws Exception {
        withTwoClients(LONG_TTL, (mine, other) -> {
            Hold first = mine.read().acquire(patience());
            CompletableFuture<Hold> writer = other.waiting(other.write());
            CompletableFuture<Hold> reader = mine.waiting(mine.read());
            assertThat(reader).isNotDone();
            writer.cancel(false);
            try (Hold second = reader.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)) {
                second.check();
                first.check();
            }
            first.close();
            acquireSoon(mine.write()).close(); // the writer that gave up holds nothing
        });
    }

    @Rule
    void L56_aReadHoldMissingInTheStoreIsReportedLost() throws Exception {
        withTwoClients(shortTtl().multipliedBy(3), (mine, other) -> {
            Hold hold = mine.read().acquire(patience());
            CountDownLatch lost = new CountDownLatch(1);
            hold.onLost(lost::countDown);
            Patiently.awaitRenewal(hold);
            loseFromStore(name);
            await("onLost", lost, patience());
            assertThatThrownBy(hold::check).isInstanceOf(LockLostException.class);
            Hold next = other.write().acquire(patience());
            hold.close();
            assertThat(next.token()).isGreaterThan(hold.token());
            assertThat(mine.read().tryAcquire())
                    .as("a reader after the lost hold was closed")
                    .isEmpty();
            next.close();
        });
    }
}
