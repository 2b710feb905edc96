package io.coordkit.testkit.lock;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.abort;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;

/** The methods that the test of a lock backend overrides, and the helper methods that all rules share. */
abstract class LockContract {
    /** A TTL so long that it does not end during any test. */
    static final Duration LONG_TTL = ofSeconds(60);

    /**
     * Long enough for a store to answer the first request of a new client. This allows for a store that writes to disk,
     * and for a busy machine.
     */
    static final Duration A_WHILE = ofMillis(500);

    static final Duration FAR_BELOW_ANY_POLLING = LONG_TTL.dividedBy(12);

    /** A maximum wait for a lock that does not end during any test. */
    static final Duration LONG_WAIT = ofMinutes(10);

    final String name = "contract:" + UUID.randomUUID();

    private final List<AutoCloseable> opened = new ArrayList<>();

    // ---- hooks ------------------------------------------------------------------------------------------------------

    /** Opens a new backend on the store under test, as another process would. All backends must use the same store. */
    protected abstract LockBackend openBackend();

    /**
     * Deletes the lock from the store without telling any client. The store must keep the counter from which it makes
     * fencing tokens, unless the backend promises {@link io.coordkit.lock.LockGuarantee#FENCED_AFTER_DATA_LOSS}.
     */
    protected abstract void loseFromStore(String name);

    /**
     * Starts a store for one test, which may stop, restart and suspend it. If this method returns no store, the rules
     * about stores that are down are reported as skipped.
     */
    protected Optional<OwnStore> startOwnStore() {
        return Optional.empty();
    }

    /** Opens a lock client on a backend. Only the tests of this contract itself override this method. */
    protected LockClient openClient(LockBackend backend, LockOptions options, LockRuntime runtime) {
        return Locks.on(backend, options, runtime);
    }

    /** The options of every client. Override this method to run the contract with other options. */
    protected LockOptions options(Duration ttl) {
        return LockOptions.DEFAULTS.withTtl(ttl);
    }

    /** A short TTL that still works on a busy machine. If it were shorter, etcd would round it up. */
    protected Duration shortTtl() {
        return ofSeconds(2);
    }

    /** Whether the store knows the waiters of a lock. If they only poll, rule L45 expects that it reports none. */
    protected boolean queuesWaiters() {
        return true;
    }

    /**
     * Whether no kind of caller starves another one in its own client, and refused tries keep nobody from a free lock.
     * Override this method to promise the rules L87 and L90.
     */
    protected boolean takesTurns() {
        return false;
    }

    /** Whether the waiters of all clients get a mutex in the order of their arrival. Override this to promise L88. */
    protected boolean queuesInOrder() {
        return false;
    }

    /**
     * Whether holders keep their locks even if the store restarts without its data. Override this to promise L92 and
     * L93.
     */
    protected boolean reclaimsLocks() {
        return false;
    }

    /** Returns {@code promised}, and notes a rule that does not apply for the report. */
    boolean promises(boolean promised, String part, String rule) {
        if (!promised) {
            Conformance.notPromised(getClass(), part, rule);
        }
        return promised;
    }

    /** How many locks one client holds in rule L27. */
    protected int manyNames() {
        return 2_000;
    }

    /** How many threads other tests may start while rule L27 counts the threads of this JVM. */
    protected int threadsOfOthers() {
        return 400;
    }

    /** The maximum wait for an expected event. */
    protected Duration patience() {
        return ofSeconds(20);
    }

    // ---- resources, which are closed after the test -----------------------------------------------------------------

    LockClient client(Duration ttl) {
        LockOptions options = options(ttl); // throws for an invalid TTL, before a backend is opened
        return client(openBackend(), options);
    }

    LockClient client(LockBackend backend, Duration ttl) {
        return client(backend, options(ttl));
    }

    LockClient client(LockBackend backend, LockOptions options) {
        return client(backend, options, LockRuntime.standard(CoordObserver.NONE));
    }

    LockClient client(LockBackend backend, LockOptions options, LockRuntime runtime) {
        return closedLater(openClient(backend, options, runtime));
    }

    LockBackend backend() {
        return closedLater(openBackend());
    }

    OwnStore ownStore() {
        Optional<OwnStore> store = startOwnStore();
        if (store.isEmpty()) {
            String reason = getClass().getSimpleName() + " has no store of its own to stop";
            System.out.println("SKIPPED: " + reason);
            assertThat(System.getenv("CI"))
                    .as("no rule may be skipped on CI: %s", reason)
                    .isNull();
            abort(reason);
        }
        return closedLater(store.orElseThrow());
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        opened.add(resource);
        return resource;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            if (each instanceof LockClient client) {
                Patiently.closeWithoutWaiting(client);
            } else {
                each.close();
            }
        }
    }

    // ---- waiting ----------------------------------------------------------------------------------------------------

    <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(patience().toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Waits for an expected event.
     *
     * @throws TooLate if the event does not come in time
     */
    static void await(String event, CountDownLatch latch, Duration within) throws InterruptedException {
        if (!latch.await(within.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new TooLate("Not within " + within + ": " + event, null);
        }
    }

    /**
     * Acquires a lock that was just released. The wait is so short that it shows that the waiter is woken.
     *
     * @throws TooLate if the lock is still taken at the end of this wait
     */
    static Hold acquireSoon(Mutex mutex) throws InterruptedException {
        return mutex.tryAcquire(FAR_BELOW_ANY_POLLING)
                .orElseThrow(() -> new TooLate("Not in time: '" + mutex.name() + "' is free after its release", null));
    }

    /**
     * Checks that an attempt to acquire a lock fails because the lock stays busy.
     *
     * @throws LockUnreachableException if the store did not answer during the wait
     */
    static AbstractThrowableAssert<?, ? extends Throwable> assertStaysBusy(ThrowingCallable attempt) {
        Throwable failure = catchThrowable(attempt);
        if (failure instanceof LockUnreachableException slowStore) {
            throw slowStore;
        }
        return assertThat(failure).isInstanceOf(LockTimeoutException.class);
    }

    /** A task that may throw any exception. */
    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    static CompletableFuture<Void> inThread(Body body) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                body.run();
                done.complete(null);
            } catch (Throwable e) {
                done.completeExceptionally(new CompletionException(e));
            }
        });
        thread.setDaemon(true);
        thread.start();
        return done;
    }
}
