package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tests that callers of different kinds take turns on one name: with and without a lease, and with and without a wait.
 * These rules count turns, not time. Part of {@link LockBackendContract}.
 */
abstract class TurnRules extends BurstRules {
    private static final int HAND_OVERS = 2;
    /** The turns of three callers with a lease, and of one grant with its hand-overs. */
    private static final int ROUND = 3 + HAND_OVERS + 1;

    private static final int LEASED_REQUESTS = 8;
    private static final int ATTEMPTS = 20;

    private final List<DelegatingBackend> wires = new ArrayList<>();

    private LockClient watchedClient() {
        DelegatingBackend wire = new DelegatingBackend(openBackend());
        wires.add(wire);
        return client(wire, options(LONG_TTL).withHandOvers(HAND_OVERS));
    }

    @Rule
    void L87_callersOfOneClient_takeTurns() throws Exception {
        if (promises(takesTurns(), "turns", "L87") && !hasNoLeases("L87")) {
            LockClient only = watchedClient();
            takeTurns(only, only, only);
        }
    }

    @Rule
    void L88_callersOfSeveralClients_takeTurns() throws Exception {
        if (promises(queuesInOrder(), "a queue", "L88") && !hasNoLeases("L88")) {
            takeTurns(watchedClient(), watchedClient(), watchedClient());
        }
    }

    /** Each caller asks again right after its release. A hold lasts until the store has answered all other requests. */
    private void takeTurns(LockClient plain, LockClient leased, LockClient other) throws Exception {
        List<Mutex> callers = List.of(
                plain.mutex(name),
                plain.mutex(name),
                leased.mutex(name).withLease(LONG_TTL.dividedBy(3)),
                leased.mutex(name).withLease(LONG_TTL.dividedBy(2)),
                other.mutex(name).withLease(LONG_TTL.dividedBy(3)));
        List<CompletableFuture<Hold>> calls = new ArrayList<>();
        callers.forEach(caller -> calls.add(caller.acquireAsync(LONG_WAIT)));
        int[] lastTurn = new int[callers.size()];
        for (int turn = 1; turn <= 5 * ROUND; turn++) {
            answer(CompletableFuture.anyOf(calls.toArray(CompletableFuture<?>[]::new)));
            int holder = IntStream.range(0, calls.size())
                    .filter(caller -> calls.get(caller).isDone())
                    .findFirst()
                    .orElseThrow();
            lastTurn[holder] = turn;
            assertThat(turn - IntStream.of(lastTurn).min().orElseThrow())
                    .as("the longest wait in turns; the callers had their last turns at %s", Arrays.toString(lastTurn))
                    .isLessThanOrEqualTo(3 * ROUND);
            assertThat(callers.get(turn % callers.size()).tryAcquire()).isEmpty();
            Patiently.await("all answers", patience(), () -> wires.stream().allMatch(DelegatingBackend::isIdle));
            answer(calls.get(holder)).close();
            calls.set(holder, callers.get(holder).acquireAsync(LONG_WAIT));
        }
    }

    @Rule
    void L89_waitersWithUnequalLeases_haveEightRequests() throws Exception {
        if (hasNoLeases("L89")) {
            return;
        }
        int callers = LEASED_REQUESTS + 4;
        Mutex mutex = watchedClient().mutex(name);
        try (Hold holder = client(LONG_TTL).mutex(name).acquire(patience())) {
            for (int i = 0; i < callers; i++) {
                var _ = mutex.withLease(LONG_TTL.minusMillis(i / 2)).acquireAsync(LONG_WAIT);
            }
            assertThat(wires.get(0).requests()).isEqualTo(options(LONG_TTL).fair() ? callers : LEASED_REQUESTS);
            holder.check();
        }
    }

    @Rule
    void L90_refusedTries_leaveAFreeLockToOneOfTheNext() throws Exception {
        if (!promises(takesTurns(), "turns", "L90")) {
            return;
        }
        LockBackend refused = backend();
        List<LockClient> clients = List.of(client(LONG_TTL), client(LONG_TTL), client(LONG_TTL));
        assertTriesGetIn(clients, each -> each.mutex(name), () -> refused.stand(name, LONG_TTL, () -> {}));
        if (refused.guarantees().has(LockGuarantee.READ_WRITE)) {
            assertTriesGetIn(
                    clients,
                    each -> each.readWrite(name).write(),
                    () -> refused.readWrite().orElseThrow().stand(name, Access.READ, LONG_TTL, () -> {}));
        }
    }

    /**
     * The first refused try may have entered the queue. The second must not, so it cannot be in the way although nobody
     * removes it. This holds only if it follows within 100 ms, for which a busy machine may need several attempts.
     */
    private void assertTriesGetIn(
            List<LockClient> clients, Function<LockClient, Mutex> lock, Supplier<Candidacy> newTry) throws Exception {
        List<Hold> winners = new CopyOnWriteArrayList<>();
        for (int attempt = 0; attempt < ATTEMPTS && winners.isEmpty(); attempt++) {
            Hold holder = lock.apply(clients.get(0)).acquire(patience());
            Candidacy first = newTry.get();
            Candidacy second = newTry.get();
            assertThat(answer(first.requestOnce())).isInstanceOf(Answer.Pending.class);
            assertThat(answer(second.requestOnce())).isInstanceOf(Answer.Pending.class);
            answer(first.abandon());
            holder.closeAndWait(patience());
            answer(CompletableFuture.allOf(clients.stream()
                    .map(each -> inThread(() -> lock.apply(each).tryAcquire().ifPresent(winners::add)))
                    .toArray(CompletableFuture<?>[]::new)));
            answer(second.abandon());
        }
        assertThat(winners).as("the tries that have got the free lock").hasSize(1);
        winners.get(0).close();
    }
}
