package io.coordkit.spring;

import static io.coordkit.spring.LockedApplication.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.Patiently;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

/** The locks that Spring Integration gets. */
@SuppressWarnings("LockNotBeforeTry") // the tests are about the order of locks and unlocks
class LockClientRegistryTest {
    private final LockedApplication application = new LockedApplication(List.of("coordkit.locks.ttl=6s"), Object.class);
    private final LockClientRegistry registry = new LockClientRegistry(application.bean(LockClient.class));
    private final FencedLock lock = (FencedLock) registry.obtain("order:1");

    @AfterEach
    void stop() {
        application.close();
    }

    @Test
    void lock_isAFencedLock_withItsExceptions() {
        lock.lock();
        assertThat(lock.getHoldCount()).isOne();
        assertThat(List.of(lock).contains(lock)).isTrue();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    }

    /** By reflection, because Spring Integration 6 lacks the interface. There, the lock needs no proxy. */
    @Test
    void ttlOfADistributedLock_isALease() throws Exception {
        String name = "org.springframework.integration.support.locks.DistributedLock";
        if (!ClassUtils.isPresent(name, null)) {
            assertThat(Proxy.isProxyClass(lock.getClass())).isFalse();
            return;
        }
        Class<?> type = Class.forName(name);
        var tryLock = type.getMethod("tryLock", Duration.class, Duration.class);

        type.getMethod("lock", Duration.class).invoke(lock, Duration.ofHours(1));
        assertThat(lock.hold().remaining()).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
        lock.unlock();
        assertThat(tryLock.invoke(lock, MAX_WAIT, Duration.ofHours(2))).isEqualTo(true);
        assertThat(lock.hold().remaining()).isBetween(Duration.ofMinutes(110), Duration.ofHours(2));
        lock.unlock();

        application.acquire("order:1");
        assertThat(tryLock.invoke(lock, Duration.ofMillis(10), Duration.ofHours(2)))
                .isEqualTo(false);
    }

    @Test
    void lockOfAnEndedThread_staysHeld_withOneWarning() throws Exception {
        try (Warnings warnings = new Warnings(LockClient.class.getName())) {
            registry.obtain("of a living thread").lock();
            runToEnd(
                    "job",
                    application
                            .bean(LockClient.class)
                            .mutex("leased")
                            .withLease(MAX_WAIT)
                            .asLock()::lock);
            runToEnd("request-1", lock::lock);
            Patiently.await("a warning", MAX_WAIT, () -> !warnings.texts().isEmpty());
            runToEnd("request-2", registry.obtain("order:2")::lock);
            Patiently.await("the next warning", MAX_WAIT, () -> warnings.texts().size() > 1);

            assertThat(warnings.texts())
                    .satisfiesExactly(
                            first -> assertThat(first).contains("'order:1'", "request-1"),
                            second -> assertThat(second).contains("'order:2'", "request-2"));
            assertThat(lock.isLocked()).isTrue();
        }
    }

    private static void runToEnd(String name, Runnable work) throws InterruptedException {
        Thread thread = new Thread(work, name);
        thread.start();
        thread.join();
    }
}
