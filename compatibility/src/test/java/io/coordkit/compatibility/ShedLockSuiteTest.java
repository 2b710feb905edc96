package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import net.javacrumbs.shedlock.test.support.FuzzTester;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs ShedLock's own tests for lock providers on a {@link CoordkitLockProvider}. Two of the 15 need a lease below
 * 100 ms. Here they check that such a lease is rejected, and then test the same behaviour with a longer one.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("platform")
class ShedLockSuiteTest {
    abstract static class Suite extends AbstractExtensibleLockProviderIntegrationTest {
        private static final Duration SHORT = Duration.ofSeconds(1);
        private static final Duration MAX_WAIT = Duration.ofSeconds(30);

        private final LockClient locks;
        private final LockClient observer;

        Suite(Supplier<LockClient> clients) {
            this.locks = Patiently.open(clients);
            this.observer = Patiently.open(clients);
        }

        Suite(String uri) {
            this(() -> Locks.open(uri));
        }

        @AfterEach
        void close() {
            locks.close();
            observer.close();
        }

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return new CoordkitLockProvider(locks);
        }

        @Override
        protected void assertLocked(String name) {
            assertThat(inspect(name)).isPresent();
        }

        @Override
        protected void assertUnlocked(String name) {
            assertThat(inspect(name)).isEmpty();
        }

        private Optional<LockStatus> inspect(String name) {
            try {
                return observer.admin().inspect(name);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Test
        @Override
        public void shouldTimeout() {
            assertLeaseIsRefused(super::shouldTimeout, "PT0.05S");
            expiredLock();
            getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow().unlock();
        }

        @Test
        @Override
        public void shouldNotBeAbleToExtendExpiredLock() {
            assertLeaseIsRefused(super::shouldNotBeAbleToExtendExpiredLock, "PT0.002S");
            assertThat(expiredLock().extend(Duration.ofSeconds(10), Duration.ZERO))
                    .isEmpty();
            assertUnlocked(LOCK_NAME1);
        }

        private static void assertLeaseIsRefused(ThrowingCallable test, String lease) {
            assertThatIllegalArgumentException().isThrownBy(test).withMessageContainingAll("atMost", "PT0.1S", lease);
        }

        private SimpleLock expiredLock() {
            SimpleLock lock = getLockProvider()
                    .lock(lockConfig(LOCK_NAME1, SHORT, Duration.ZERO))
                    .orElseThrow();
            Patiently.await(
                    "the lease ends", MAX_WAIT, () -> inspect(LOCK_NAME1).isEmpty());
            return lock;
        }
    }

    @Nested
    class InMemory extends Suite {
        InMemory() {
            super(MemoryLocks.create()::connect);
        }
    }

    @Nested
    class OnPostgreSql extends Suite {
        private static final String URL = LockStore.POSTGRESQL.uri();

        OnPostgreSql() {
            super(URL);
        }
    }

    @Nested
    @Tag("variant")
    class OnMariaDb extends Suite {
        private static final String URL = LockStore.MARIADB.uri();

        OnMariaDb() {
            super(URL);
        }
    }

    @Nested
    @Tag("variant")
    class OnH2 extends Suite {
        OnH2() {
            super(Database.H2.createUrl());
        }
    }

    @Nested
    @Tag("variant")
    class OnRedis extends Suite {
        OnRedis() {
            super(LockStore.REDIS.uri());
        }
    }

    /** Has its own servers, because the tests need leases of five minutes. */
    @Nested
    @Tag("variant")
    class OnRedlock extends Suite {
        private static final Duration MAX_TTL = Duration.ofMinutes(6);
        private static final Settings SETTINGS = new Settings("", Map.of("max-ttl", MAX_TTL.toString()));
        private static final List<RedisServer> NODES =
                Stream.generate(RedisServer::start).limit(3).toList();
        private static final String URI = LockStore.redlock(NODES, MAX_TTL.toMillis());

        OnRedlock() {
            super(() -> Locks.open(URI, SETTINGS, CoordObserver.NONE));
        }

        /** Busy threads can delay a node beyond the default timeout. The other tests' short leases need that default. */
        @Test
        @Override
        public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
            Settings slowNodes = new Settings("", Map.of("max-ttl", MAX_TTL.toString(), "node-timeout", "10s"));
            try (LockClient locks = Locks.open(URI, slowNodes, CoordObserver.NONE)) {
                new FuzzTester(new CoordkitLockProvider(locks)).doFuzzTest();
            }
        }

        @AfterAll
        static void stopServers() {
            NODES.forEach(RedisServer::close);
        }
    }

    @Nested
    @Tag("variant")
    class OnEtcd extends Suite {
        OnEtcd() {
            super(LockStore.ETCD.uri());
        }
    }

    @Nested
    @Tag("variant")
    class OnZooKeeper extends Suite {
        OnZooKeeper() {
            super(LockStore.ZOOKEEPER.uri());
        }
    }
}
