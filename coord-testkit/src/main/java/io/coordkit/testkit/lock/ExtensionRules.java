package io.coordkit.testkit.lock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.testkit.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tests how holders extend leases and wait for releases. Part of {@link LockBackendContract}. */
abstract class ExtensionRules extends LeaseRules {

    @Rule
    void L68_anExtendedLeaseLastsUntilItsNewEnd() throws Exception {
        if (hasNoLeases("L68")) {
            return;
        }
        Mutex others = client(LONG_TTL).mutex(name);
        Hold hold = client(LONG_TTL).mutex(name).withLease(shortTtl()).acquire(patience());
        long token = hold.token();
        hold.extend(ZERO, LONG_TTL.dividedBy(2));
        hold.extend(LONG_TTL);
        TimeUnit.MILLISECONDS.sleep(shortTtl().multipliedBy(3).dividedBy(2).toMillis());
        assertThat(others.tryAcquire()).as("after the old end").isEmpty();
        assertThat(hold.remaining()).isGreaterThan(LONG_TTL.dividedBy(2));
        assertThat(hold.token()).isEqualTo(token);
        hold.closeAndWait(patience());
        try (Hold next = acquireSoon(others)) {
            assertThat(next.token()).isGreaterThan(token);
        }
    }

    @Rule
    void L69_withoutAnAnswerToAnExtension_theEarlierEndApplies() throws Exception {
        if (hasNoLeases("L69")) {
            return;
        }
        DelegatingBackend connection = new DelegatingBackend(openBackend());
        Duration half = LONG_TTL.dividedBy(2);
        Hold hold = client(connection, LONG_TTL).mutex(name).withLease(half).acquire(patience());
        connection.loseAReply();
        assertThatThrownBy(() -> hold.extend(LONG_TTL)).isInstanceOf(LockUnreachableException.class);
        assertThat(hold.remaining()).isPositive().isLessThan(half);
        hold.extend(LONG_TTL);
        assertThat(hold.remaining()).as("after a repeated call").isGreaterThan(half);

        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        connection.loseAReply();
        assertThatThrownBy(() -> hold.extend(shortTtl()))
                .isInstanceOfAny(LockUnreachableException.class, LockLostException.class);
        connection.cutAll();
        try (Hold next = client(shortTtl()).mutex(name).acquire(patience())) {
            assertThat(hold.isHeld()).as("when %s is granted", next).isFalse();
        }
        await("onLost", lost, patience());
    }

    @Rule
    void L70_onlyAHeldLeaseCanBeExtended() throws Exception {
        if (hasNoLeases("L70")) {
            return;
        }
        LockClient client = client(LONG_TTL);
        Hold hold = client.mutex(name).withLease(LONG_TTL).acquire(patience());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> hold.extend(ofMillis(99)))
                .withMessageContaining("PT0.099S");
        loseFromStore(name);
        try (Hold next = client(LONG_TTL).mutex(name).acquire(patience())) {
            assertThatThrownBy(() -> hold.extend(LONG_TTL)).isInstanceOf(LockLostException.class);
            assertThat(hold.isHeld()).isFalse();
            hold.closeAndWait(patience());
            assertThatIllegalStateException().isThrownBy(() -> hold.extend(LONG_TTL));
            assertThat(client.mutex(name).tryAcquire())
                    .as("while %s is open", next)
                    .isEmpty();
            assertThatThrownBy(() -> next.extend(LONG_TTL)).isInstanceOf(UnsupportedOperationException.class);
        }
    }

    @Rule
    void L71_anExtensionKeepsOrReplacesTheMinimumTime() throws Exception {
        if (hasNoLeases("L71")) {
            return;
        }
        Mutex others = client(shortTtl()).mutex(name);
        Duration half = LONG_TTL.dividedBy(2);
        Hold hold = client(LONG_TTL).mutex(name).withLease(half, LONG_TTL).acquire(patience());
        hold.extend(shortTtl());
        assertThat(hold.remaining()).as("of a lease with a longer minimum").isGreaterThan(shortTtl());
        long before = System.nanoTime();
        hold.extend(shortTtl(), LONG_TTL);
        hold.closeAndWait(patience());
        others.acquire(patience()).close();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(shortTtl());
    }

    @Rule
    void L72_aCallerCanWaitUntilItsReleaseIsAcknowledged() throws Exception {
        DelegatingBackend connection = new DelegatingBackend(openBackend());
        LockClient client = client(connection, LONG_TTL);
        List<Mutex> inTurn = List.of(client.mutex(name), client(LONG_TTL).mutex(name));
        for (int round = 0; round < 10; round++) {
            Optional<Hold> hold = inTurn.get(round % 2).tryAcquire();
            assertThat(hold).as("right after the release by another client").isPresent();
            hold.orElseThrow().closeAndWait(patience());
        }

        Hold outer = client.mutex(name).acquire(patience());
        connection.setThrowing(true);
        outer.reenter().closeAndWait(A_WHILE);
        assertThatThrownBy(() -> outer.closeAndWait(A_WHILE))
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("release");
        assertThat(outer.isHeld()).isFalse();
        connection.setThrowing(false);
        outer.closeAndWait(patience());
        assertThat(inTurn.get(1).tryAcquire()).isPresent();
    }
}
