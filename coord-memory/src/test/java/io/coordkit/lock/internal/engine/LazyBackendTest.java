package io.coordkit.lock.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A client whose store answers only after the client was opened. */
class LazyBackendTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private static LockClient client(LockBackend backend) {
        return Locks.on(backend, LockOptions.DEFAULTS, LockRuntime.standard(CoordObserver.NONE));
    }

    /** The application's class loader finds the modules. A lock request can come from a thread with another one. */
    @Test
    void store_isOpenedWithTheClassLoaderOfTheApplication() throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        ClassLoader application = new ClassLoader(before) {};
        AtomicReference<ClassLoader> used = new AtomicReference<>();
        thread.setContextClassLoader(application);
        LockBackend lazy;
        try {
            lazy = new LazyBackend("memory", () -> {
                used.set(Thread.currentThread().getContextClassLoader());
                return MemoryLocks.create().backend();
            });
        } finally {
            thread.setContextClassLoader(before);
        }
        try (LockClient locks = client(lazy)) {
            locks.mutex("a").acquire(WAIT).close();
        }
        assertThat(used).hasValue(application);
    }

    @Test
    void storeAndCallbacks_seeTheTenantOfTheOpener() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        TENANT.set("opener");
        try (LockClient locks = client(new LazyBackend("memory", () -> {
            seen.add(TENANT.get());
            return MemoryLocks.create().backend();
        }))) {
            TENANT.set("caller");
            Hold first = locks.mutex("a").acquire(WAIT);
            CompletableFuture<Void> second = locks.mutex("a").acquireAsync(WAIT).thenAccept(hold -> {
                seen.add(TENANT.get());
                hold.close();
            });
            CompletableFuture<Void> ended = new CompletableFuture<>(); // a thread that waits for `second` may run it
            var _ = second.thenRun(() -> ended.complete(null));
            first.close();
            ended.get(WAIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            TENANT.remove();
        }
        assertThat(seen).containsExactly("opener", "opener");
    }

    @Test
    void readWriteLock_isCreatedWithoutTheStore() throws Exception {
        try (LockClient locks =
                client(new LazyBackend("memory", () -> MemoryLocks.create().backend()))) {
            ReadWriteMutex prices = locks.readWrite("prices");
            try (Hold reading = prices.read().acquire(WAIT)) {
                reading.check();
                assertThat(prices.write().tryAcquire()).isEmpty();
            }
        }
        try (LockClient locks = client(new LazyBackend("simple", Simple::new))) {
            ReadWriteMutex prices = locks.readWrite("prices");
            assertThatThrownBy(() -> prices.read().acquire(WAIT))
                    .isInstanceOf(LockUnreachableException.class)
                    .hasMessageContaining("does not guarantee [READ_WRITE]");
            assertThatThrownBy(() -> locks.readWrite("prices")).isInstanceOf(ConfigurationException.class);
        }
    }

    /** A store without read-write locks. */
    private static final class Simple implements LockBackend {
        private final LockBackend backend = MemoryLocks.create().backend();

        @Override
        public LockGuarantees guarantees() {
            return new LockGuarantees("simple", Map.of());
        }

        @Override
        public Candidacy stand(String name, Duration ttl, Runnable wake) {
            return backend.stand(name, ttl, wake);
        }

        @Override
        public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
            return backend.renew(due);
        }

        @Override
        public void close() {
            backend.close();
        }
    }
}
