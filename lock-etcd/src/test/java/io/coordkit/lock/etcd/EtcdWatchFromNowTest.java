package io.coordkit.lock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A waiter's watch begins at the present, and the waiter still hears of each release. */
class EtcdWatchFromNowTest {
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final UnreliableWatches network = new UnreliableWatches();
    private final Semaphore woken = new Semaphore(0);
    private final String name = UUID.randomUUID().toString();
    private final ByteSequence otherKey = ByteSequence.from(name, UTF_8);

    private Client jetcd;
    private KV keys;
    private LockBackend backend;
    private Candidacy holder;
    private Candidacy waiter;

    @BeforeEach
    void connect() {
        jetcd = Client.builder()
                .endpoints("http://" + Servers.shared().etcd().address())
                .interceptor(network)
                .build();
        keys = jetcd.getKVClient();
        backend = EtcdLockBackend.over(jetcd, () -> {}, System::nanoTime);
        holder = backend.stand(name, TTL, () -> {});
        waiter = backend.stand(name, TTL, woken::release);
    }

    @AfterEach
    void close() {
        holder.abandon().toCompletableFuture().join();
        waiter.abandon().toCompletableFuture().join();
        keys.delete(otherKey).join();
        backend.close();
        jetcd.close();
    }

    /** Lets the waiter queue behind the holder, and returns its watch, which has not reached etcd yet. */
    private UnreliableWatches.Stream queue() throws InterruptedException {
        assertThat(holder.request().toCompletableFuture().join()).isInstanceOf(Answer.Granted.class);
        assertThat(waiter.request().toCompletableFuture().join()).isInstanceOf(Answer.Pending.class);
        return network.next();
    }

    private void release() {
        holder.abandon().toCompletableFuture().join();
    }

    private void assertWokenOnce() throws InterruptedException {
        assertThat(woken.tryAcquire(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .as("woken")
                .isTrue();
        keys.get(otherKey).join(); // time for a second wake-up
        assertThat(woken.availablePermits()).as("further wake-ups").isZero();
    }

    private void assertGetsTheLock() throws InterruptedException {
        assertWokenOnce();
        assertThat(waiter.request().toCompletableFuture().join()).isInstanceOf(Answer.Granted.class);
    }

    @Test
    void releaseBeforeTheWatchExists_isFoundAfterItsNotice() throws Exception {
        UnreliableWatches.Stream watch = queue();
        assertThat(watch.request().getCreateRequest().getStartRevision()).isZero();
        keys.get(otherKey).join(); // a second read that came too early has its answer now
        release();
        watch.create();

        assertGetsTheLock();
    }

    @Test
    void writeOfAnotherProgram_wakesNoWaiter() throws Exception {
        UnreliableWatches.Stream watch = queue();
        keys.put(otherKey, otherKey).join();
        int before = network.otherAnswers();
        watch.create();
        Patiently.await("the second read", MAX_WAIT, () -> network.otherAnswers() > before);
        keys.get(otherKey).join();
        assertThat(woken.availablePermits()).isZero();

        release();
        assertGetsTheLock();
    }

    /** The client library knows no revision yet, so it resumes at the present. */
    @Test
    void watchThatBreaksBeforeItExists_missesNoRelease() throws Exception {
        queue().cut().run();
        release();
        network.next().create();

        assertGetsTheLock();
    }

    /** The client library moves on to the revision of the notice. So another break would lose the older events. */
    @Test
    void resumedWatch_findsAReleaseWithoutItsEvent() throws Exception {
        UnreliableWatches.Stream watch = queue();
        watch.create();
        network.loseEvents();
        watch.cut().run();
        release();
        network.next().create();

        assertGetsTheLock();
    }

    @Test
    void secondReadThatFails_wakesTheWaiter() throws Exception {
        long readAt = keys.put(otherKey, otherKey).join().getHeader().getRevision();
        keys.put(otherKey, otherKey).join();
        EtcdWatch watch = new EtcdWatch(jetcd.getWatchClient(), woken::release);
        watch.follow(otherKey, readAt, () -> CompletableFuture.failedFuture(new IllegalStateException("no answer")));
        network.next().create();

        assertWokenOnce();
        watch.stop();
    }

    /** The server plays the member that lags: it applies the writes that the waiter has read only after the notice. */
    @Test
    void memberThatLags_wakesOnlyForTheDeletionAfterTheRead() throws Exception {
        long readAt = keys.put(otherKey, otherKey).join().getHeader().getRevision() + 20;
        EtcdWatch watch = new EtcdWatch(jetcd.getWatchClient(), woken::release);
        watch.follow(otherKey, readAt, () -> CompletableFuture.completedFuture(true));
        network.next().create();

        keys.delete(otherKey).join(); // of an earlier entry with the same key
        long revision = 0;
        while (revision < readAt) {
            revision = keys.put(otherKey, otherKey).join().getHeader().getRevision();
        }
        assertThat(woken.availablePermits()).isZero();

        keys.delete(otherKey).join();
        assertWokenOnce();
        watch.stop();
    }
}
