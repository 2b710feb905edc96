package io.coordkit.testkit.lock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Tests locks that are not renewed, and locks that stay taken for a minimum time. Part of {@link LockBackendContract}.
 */
abstract class LeaseRules extends ReadWriteAdminRules {

    /** Returns whether the backend has no leases. If it has none, checks that they are rejected for this reason. */
    boolean hasNoLeases(String rule) throws InterruptedException {
        try {
            client(LONG_TTL)
                    .mutex(name + ":lease")
                    .withLease(LONG_TTL)
                    .acquire(patience())
                    .close();
            return false;
        } catch (LockUnreachableException refused) {
            assertThat(refused).hasCauseInstanceOf(ConfigurationException.class);
            Conformance.notPromised(getClass(), "leases", rule);
            return true;
        }
    }

    @Rule
    void L62_aLeaseLastsWithoutRenewals_evenIfTheStoreIsCutOff() throws Exception {
        if (hasNoLeases("L62")) {
            return;
        }
        Duration lease = shortTtl().multipliedBy(3);
        DelegatingBackend connection = new DelegatingBackend(openBackend());
        Mutex others = client(LONG_TTL).mutex(name);
        Hold hold = client(connection, shortTtl()).mutex(name).withLease(lease).acquire(patience());
        connection.cutAll();
        TimeUnit.MILLISECONDS.sleep(shortTtl().multipliedBy(3).dividedBy(2).toMillis());
        Optional<Hold> taken = others.tryAcquire();
        hold.check();
        assertThat(taken).as("after the TTL").isEmpty();
        assertThat(connection.renewals()).isZero();
        others.acquire(patience()).close();
    }

    @Rule
    void L63_aLeaseEndsInTime_evenIfItsHolderCannotReleaseIt() throws Exception {
        if (hasNoLeases("L63")) {
            return;
        }
        Duration lease = shortTtl();
        DelegatingBackend connection = new DelegatingBackend(openBackend());
        Hold hold = client(connection, LONG_TTL).mutex(name).withLease(lease).acquire(patience());
        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        connection.cutAll();
        try (Hold next = client(LONG_TTL).mutex(name).acquire(patience())) {
            assertThatThrownBy(hold::check).hasMessageContaining("lease");
            assertThat(next.token()).isGreaterThan(hold.token());
        }
        await("onLost", lost, patience());
    }

    @Rule
    void L64_aLeaseThatIsClosedEarly_freesTheLockAtOnce() throws Exception {
        if (hasNoLeases("L64")) {
            return;
        }
        LockClient client = client(LONG_TTL);
        Mutex leased = client.mutex(name).withLease(LONG_TTL);
        Hold hold = leased.acquire(patience());
        CompletableFuture<Hold> waiting = client(LONG_TTL).mutex(name).acquireAsync(LONG_WAIT);
        TimeUnit.MILLISECONDS.sleep(A_WHILE.toMillis());
        assertThat(waiting).isNotDone();
        hold.close();
        waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        leased.acquire(patience()).close();
        for (Mutex again : new Mutex[] {client.mutex(name), leased, client.mutex(name)}) {
            Hold next = again.tryAcquire().orElseThrow();
            next.close();
        }
    }

    @Rule
    void L65_aLockStaysTakenForItsMinimumTime_afterItsHoldIsClosed() throws Exception {
        if (hasNoLeases("L65")) {
            return;
        }
        Duration atLeast = shortTtl();
        Mutex leased = client(LONG_TTL).mutex(name).withLease(atLeast, LONG_TTL);
        Mutex others = client(LONG_TTL).mutex(name);
        long before = System.nanoTime();
        Hold hold = leased.acquire(patience());
        CompletableFuture<Hold> waiting = others.acquireAsync(LONG_WAIT);
        TimeUnit.MILLISECONDS.sleep(A_WHILE.toMillis());
        hold.close();
        assertThat(leased.tryAcquire()).as("for its own client").isEmpty();
        try (Hold next = answer(waiting)) {
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(atLeast);
            assertThat(next.token()).isGreaterThan(hold.token());
        }
    }

    @Rule
    void L66_aLockStaysTakenForItsMinimumTime_afterItsClientIsClosed() throws Exception {
        if (hasNoLeases("L66")) {
            return;
        }
        Duration atLeast = shortTtl();
        LockClient client = client(LONG_TTL);
        long before = System.nanoTime();
        client.mutex(name).withLease(atLeast, LONG_TTL).acquire(patience());
        client.close();
        Mutex others = client(LONG_TTL).mutex(name);
        try (Hold next = others.acquire(patience())) {
            next.check();
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(atLeast);
        }
    }

    @Rule
    void L85_aLeaseOnAReadWriteLock_endsAtItsDeadline() throws Exception {
        LockClient client = client(LONG_TTL);
        if (!client.guarantees().has(LockGuarantee.READ_WRITE)) {
            Conformance.notPromised(getClass(), LockGuarantee.READ_WRITE, "L85");
            return;
        }
        Mutex others = client(LONG_TTL).readWrite(name).write();
        Hold writer = client.readWrite(name).write().withLease(ofMillis(100)).acquire(patience());
        Hold reader = client.readWrite(name).read().withLease(LONG_TTL).acquire(patience());
        assertThatThrownBy(writer::check).hasMessageContaining("its lease is over");
        assertThat(others.tryAcquire()).as("a writer beside the reader").isEmpty();
        try {
            reader.extend(ofMillis(100));
        } catch (LockLostException e) { // a pause of this thread can outlast the new lease
            assertThat(e).hasMessageContaining("its lease is over");
        }
        try (Hold next = others.acquire(patience())) {
            assertThatThrownBy(reader::check).hasMessageContaining("its lease is over");
            assertThat(next.token()).isGreaterThan(reader.token());
        }
    }

    @Rule
    void L67_aLeaseOutOfRangeIsRefusedWithItsValue() {
        Mutex mutex = client(LONG_TTL).mutex(name);
        Duration second = Duration.ofSeconds(1);
        Map.of(ZERO, ZERO, ZERO.plusNanos(1), ofMillis(99), second, ofDays(1).plusNanos(1))
                .forEach((atLeast, atMost) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> mutex.withLease(atLeast, atMost))
                        .withMessageContaining("atMost")
                        .withMessageContaining(atMost.toString()));
        for (Duration atLeast : new Duration[] {ofMillis(-1), second.plusNanos(1)}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> mutex.withLease(atLeast, second))
                    .withMessageContaining("atLeast")
                    .withMessageContaining(atLeast.toString());
        }
    }
}
