package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Tests how operators inspect read-write locks and release them by force. Part of {@link LockBackendContract}. */
abstract class ReadWriteAdminRules extends ElectionRules {

    private boolean hasNoSides(String rule) {
        if (backend().admin().flatMap(admin -> admin.side(Access.READ)).isPresent()) {
            return false;
        }
        assertThatThrownBy(() -> client(LONG_TTL).admin().readers()).isInstanceOf(ConfigurationException.class);
        Conformance.notPromised(getClass(), "readers()", rule);
        return true;
    }

    @Rule
    void L73_inspectionShowsTheReadersAndTheWriter() throws Exception {
        if (hasNoSides("L73")) {
            return;
        }
        LockClient client = client(LONG_TTL);
        LockAdmin admin = client(LONG_TTL).admin();
        Hold first = client.readWrite(name).read().acquire(patience());
        Hold second = client.readWrite(name).read().acquire(patience());
        assertThat(admin.writers().list(name, 10)).isEmpty();
        DelegatingBackend wire = new DelegatingBackend(openBackend());
        CountDownLatch queued = new CountDownLatch(1);
        wire.onPending(candidacy -> queued.countDown());
        CompletableFuture<Hold> writing =
                client(wire, LONG_TTL).readWrite(name).write().acquireAsync(LONG_WAIT);
        await("the writer is queued", queued, patience());

        List<LockStatus> readers = admin.readers().holders(name);
        assertThat(readers).extracting(LockStatus::holder).hasSize(2).doesNotHaveDuplicates();
        assertThat(readers).allSatisfy(reader -> {
            assertThat(reader.name()).isEqualTo(name);
            assertThat(reader.holder()).contains("." + ProcessHandle.current().pid() + ".");
            assertThat(reader.leastToken() + 1).isEqualTo(first.token());
            assertThat(reader.waiters()).isEqualTo(1);
        });
        assertThat(admin.writers().inspect(name)).as("while the writer waits").isEmpty();
        FencedLock read = client.readWrite(name).read().asReentrantLock();
        FencedLock write = client.readWrite(name).write().asReentrantLock();
        assertThat(List.of(read.isLocked(), write.isLocked()))
                .as("isLocked with readers")
                .containsExactly(true, false);
        assertThat(admin.readers().list(name, 10)).containsExactly(name);
        assertThat(admin.writers().list(name, 10)).containsExactly(name);
        assertThat(admin.list(name, 10)).as("mutexes").isEmpty();
        assertThat(paged(admin.readers(), name, 100))
                .extracting(LockStatus::holder)
                .hasSameElementsAs(readers.stream().map(LockStatus::holder).toList());
        assertThat(paged(admin.writers(), name, 100)).isEmpty();

        first.closeAndWait(patience());
        second.closeAndWait(patience());
        try (Hold writer = answer(writing)) {
            assertThat(admin.writers().inspect(name).orElseThrow().leastToken()).isEqualTo(writer.token());
            assertThat(admin.readers().holders(name)).isEmpty();
            assertThat(List.of(read.isLocked(), write.isLocked()))
                    .as("isLocked with a writer")
                    .containsExactly(false, true);
        }
    }

    @Rule
    void L74_readersAndWritersCanBeReleasedByForce() throws Exception {
        if (hasNoSides("L74")) {
            return;
        }
        LockClient reading = client(shortTtl().multipliedBy(4));
        LockAdmin admin = client(LONG_TTL).admin();
        List<Hold> readers = List.of(
                reading.readWrite(name).read().acquire(patience()),
                reading.readWrite(name).read().acquire(patience()));
        CompletableFuture<Hold> writing =
                client(LONG_TTL).readWrite(name).write().acquireAsync(LONG_WAIT);
        assertThat(admin.writers().forceRelease(name, REASON))
                .as("of the other side")
                .isEmpty();
        assertThat(admin.readers().forceRelease(name, REASON)).isPresent();
        Hold writer = answer(writing);
        for (Hold reader : readers) {
            assertThatThrownBy(reader::check)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining(REASON);
        }

        CompletableFuture<Hold> waiting =
                client(LONG_TTL).readWrite(name).read().acquireAsync(LONG_WAIT);
        assertThat(admin.writers().forceReleaseImmediately(name, REASON)).isPresent();
        try (Hold next = answer(waiting)) {
            assertThat(next.token()).isGreaterThan(writer.token());
            writer.closeAndWait(patience());
            assertThat(admin.readers().holders(name)).hasSize(1);
        }
    }
}
