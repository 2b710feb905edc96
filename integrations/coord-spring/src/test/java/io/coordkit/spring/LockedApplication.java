package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A small application with locks in memory, for tests of {@link Locked}. */
final class LockedApplication implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    LockedApplication(List<String> properties, Class<?>... beans) {
        TestPropertyValues.of(properties)
                .and("coordkit.locks.uri=memory:" + UUID.randomUUID())
                .applyTo(context);
        context.register(beans);
        context.register(CoordkitAutoConfiguration.class);
        context.refresh();
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    Hold acquire(String name) throws InterruptedException {
        return bean(LockClient.class).mutex(name).acquire(MAX_WAIT);
    }

    boolean isFree(String name) {
        try {
            Optional<Hold> hold = bean(LockClient.class).mutex(name).tryAcquire();
            hold.ifPresent(Hold::close);
            return hold.isPresent();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    void awaitFree(String name) {
        Patiently.await("the release of " + name, MAX_WAIT, () -> isFree(name));
    }

    /** Lets a lock with {@code atMost} expire. Clears the interrupt, as code does that ignores it. */
    static void lose(Hold hold) {
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        hold.onLost(() -> lost.complete(true));
        try {
            hold.extend(Duration.ofMillis(100));
        } catch (InterruptedException | LockLostException e) {
            assertThat(hold.isHeld()).as("held after %s", e).isFalse();
        }
        lost.orTimeout(1, TimeUnit.MINUTES).join();
        Thread.interrupted();
    }

    @Override
    public void close() {
        context.close();
    }
}
