package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Tests that locks outlast a restart of their store. Part of {@link LockBackendContract}. */
abstract class RestartRules extends TurnRules {
    /** How a holder asks for its lock, and how a rival asks for one that conflicts with it. */
    private record Kind(Function<LockClient, Mutex> held, Function<LockClient, Mutex> wanted) {}

    private List<Kind> kinds(LockClient client) {
        Function<LockClient, Mutex> plain = each -> each.mutex(name);
        Function<LockClient, Mutex> leased = each -> each.mutex(name + ":lease");
        List<Kind> kinds = new ArrayList<>(
                List.of(new Kind(plain, plain), new Kind(leased.andThen(lock -> lock.withLease(LONG_TTL)), leased)));
        if (client.guarantees().has(LockGuarantee.READ_WRITE)) {
            kinds.add(new Kind(
                    each -> each.readWrite(name + ":read").read(),
                    each -> each.readWrite(name + ":read").write()));
            kinds.add(new Kind(
                    each -> each.readWrite(name + ":write").write(),
                    each -> each.readWrite(name + ":write").read()));
        }
        return kinds;
    }

    @Rule
    void L92_holdersKeepTheirLocksThroughARestart() throws Exception {
        if (!promises(reclaimsLocks(), "reclaims", "L92")) {
            return;
        }
        OwnStore store = ownStore();
        LockClient holder = client(store.open(), LONG_TTL);
        LockClient rival = client(store.open(), LONG_TTL);
        List<Kind> kinds = kinds(holder);
        List<Hold> holds = new ArrayList<>();
        for (Kind kind : kinds) {
            holds.add(kind.held().apply(holder).acquire(patience()));
        }
        store.stop();
        store.start();
        rival.mutex(name + ":other").acquire(patience().multipliedBy(4)).close();

        for (int i = 0; i < kinds.size(); i++) {
            Hold held = holds.get(i);
            Mutex wanted = kinds.get(i).wanted().apply(rival);
            assertThat(firstAnswer(wanted))
                    .as("a second holder of %s", held.name())
                    .isEmpty();
            held.check();
            CompletableFuture<Hold> waiting = wanted.acquireAsync(LONG_WAIT);
            held.close();
            try (Hold next = waiting.get(patience().toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }

    @Rule
    void L93_afterARestart_aFreeLockIsNeverBusy() throws Exception {
        if (!promises(reclaimsLocks(), "reclaims", "L93")) {
            return;
        }
        OwnStore store = ownStore();
        LockClient client = client(store.open(), LONG_TTL);
        store.stop();
        store.start();
        assertThat(firstAnswer(client.mutex(name))).as("a lock that nobody has").isPresent();
    }

    /** Tries without a wait, until the store is no longer unreachable. */
    private Optional<Hold> firstAnswer(Mutex lock) throws InterruptedException {
        long began = System.nanoTime();
        Duration limit = patience().multipliedBy(4);
        while (true) {
            try {
                return lock.tryAcquire();
            } catch (LockUnreachableException notYet) {
                if (System.nanoTime() - began > limit.toNanos()) {
                    throw notYet;
                }
                Patiently.pause(began);
            }
        }
    }
}
