package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;

/** Tests one lock with many waiters of one client, living or dead. Part of {@link LockBackendContract}. */
abstract class BurstRules extends ReentryRules {
    /** How many waiters of one client can have a position of their own in the queue of one lock. */
    private static final int MAX_IN_STORE = 256;

    private static final int BURST = 2_000;
    private static final int DEAD = 50;
    private static final int READERS_PER_WRITER = 30;

    @Rule
    void L83_aBurstOfWaitersWithALease_sharesOneRequest() throws Exception {
        if (hasNoLeases("L83")) {
            return;
        }
        DelegatingBackend wire = new DelegatingBackend(openBackend());
        LockClient client = client(wire, LONG_TTL);
        List<Long> tokens = burst(
                wire,
                client,
                client.mutex(name).withLease(LONG_TTL),
                options(LONG_TTL).fair() ? MAX_IN_STORE : 1,
                TestSize.of(12, BURST),
                number -> client.mutex(name).withLease(LONG_TTL));
        assertThat(tokens).doesNotHaveDuplicates();
    }

    @Rule
    void L86_aBurstOfReadersAndWriters_entersTheStoreInParts() throws Exception {
        DelegatingBackend wire = new DelegatingBackend(openBackend());
        LockClient client = client(wire, LONG_TTL);
        if (!client.guarantees().has(LockGuarantee.READ_WRITE)) {
            Conformance.notPromised(getClass(), LockGuarantee.READ_WRITE, "L86");
            return;
        }
        ReadWriteMutex lock = client.readWrite(name);
        burst(
                wire,
                client,
                lock.write(),
                MAX_IN_STORE,
                TestSize.of(MAX_IN_STORE + 10, BURST),
                number -> number % READERS_PER_WRITER == 0 ? lock.write() : lock.read());
    }

    /** Lets callers wait behind a holder of {@code first}. Returns their tokens when all have had the lock. */
    private List<Long> burst(
            DelegatingBackend wire,
            LockClient client,
            Mutex first,
            int mostRequests,
            int callers,
            IntFunction<Mutex> wanted)
            throws Exception {
        Hold bystander = client.mutex(name + ":bystander").acquire(patience());
        int before = wire.requests() + 1;
        List<CompletableFuture<Long>> served = new ArrayList<>();
        try (Hold holder = first.acquire(patience())) {
            for (int number = 0; number < callers; number++) {
                served.add(wanted.apply(number).acquireAsync(LONG_WAIT).thenApply(hold -> {
                    hold.close();
                    return hold.token();
                }));
            }
            assertThat(wire.requests() - before)
                    .as("requests in the store for %d waiters", callers)
                    .isBetween(1, mostRequests);
            holder.check();
        }
        List<Long> tokens = new ArrayList<>();
        for (CompletableFuture<Long> each : served) {
            tokens.add(answer(each));
        }
        assertThat(wire.requests() - before).as("one grant for each holder").isGreaterThanOrEqualTo(callers);
        bystander.check();
        bystander.close();
        return tokens;
    }

    /** Repeats a failed request, as a lock client does. With a short TTL, a busy machine can exceed a call's timeout. */
    private Answer answerTo(Candidacy request) throws Exception {
        long began = System.nanoTime();
        while (true) {
            try {
                return answer(request.request());
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof BackendUnreachableException)
                        || System.nanoTime() - began > patience().toNanos()) {
                    throw e;
                }
            }
        }
    }

    /** Nobody repeats or withdraws the dead requests. Their connection stays open, as that of a frozen process does. */
    @Rule
    void L84_manyDeadWaiters_delayALockOnlyOnce() throws Exception {
        List<Mutex> living =
                List.of(client(shortTtl()).mutex(name), client(shortTtl()).mutex(name));
        Hold hold = client(LONG_TTL).mutex(name).acquire(patience());
        LockBackend dead = backend();
        for (int i = 0; i < DEAD; i++) {
            Candidacy waiter = dead.stand(name, shortTtl(), () -> {});
            assertThat(answerTo(waiter)).isInstanceOf(Answer.Pending.class);
        }
        long diedAt = System.nanoTime();
        Duration limit = shortTtl().multipliedBy(10);
        for (int turn = 1; turn <= DEAD / 2; turn++) {
            hold.closeAndWait(patience());
            hold = living.get(turn % 2).acquire(limit);
            TooLate.check(diedAt + limit.toNanos(), "the lock has its normal rate again");
        }
        hold.close();
        System.out.printf(
                "%s: after %d dead waiters, %d hand-overs took %d ms with a TTL of %d ms%n",
                getClass().getSimpleName(),
                DEAD,
                DEAD / 2,
                Duration.ofNanos(System.nanoTime() - diedAt).toMillis(),
                shortTtl().toMillis());
    }
}
