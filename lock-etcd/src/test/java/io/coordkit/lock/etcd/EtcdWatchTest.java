package io.coordkit.lock.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EtcdWatchTest {
    private static final ByteSequence KEY = ByteSequence.from("key", StandardCharsets.UTF_8);

    /** Behaves like jetcd when etcd refuses to create a watch: reports one error, and then nothing more. */
    private static final class Refusing implements Watch {
        private final AtomicInteger begun = new AtomicInteger();

        @Override
        public Watcher watch(ByteSequence key, WatchOption option, Listener listener) {
            begun.incrementAndGet();
            listener.onError(new IllegalStateException("etcd server failed to create watch id"));
            return new Watcher() {
                @Override
                public void close() {}

                @Override
                public boolean isClosed() {
                    return false;
                }

                @Override
                public void requestProgress() {}
            };
        }

        @Override
        public void requestProgress() {}

        @Override
        public void close() {}
    }

    @Test
    void refusedWatch_isStartedAgain() throws InterruptedException {
        Refusing etcd = new Refusing();
        CountDownLatch woken = new CountDownLatch(1);
        EtcdWatch watch = new EtcdWatch(etcd, woken::countDown);
        watch.follow(KEY, 1, CompletableFuture::new);
        assertThat(woken.await(1, TimeUnit.MINUTES)).as("the waiter is woken").isTrue();
        watch.follow(KEY, 1, CompletableFuture::new);
        assertThat(etcd.begun).hasValue(2);
        watch.stop();
    }
}
