package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Tests how operators release leases by force. Part of {@link LockBackendContract}. */
abstract class LeaseAdminRules extends ExtensionRules {

    /** Returns whether the backend does not override {@link Candidacy#poll}. */
    private boolean hasNoPolls(String rule) throws Exception {
        Candidacy request = backend().stand(name + ":poll", LONG_TTL, () -> {});
        answer(request.request());
        answer(request.keepFor(LONG_TTL));
        Throwable failure = catchThrowable(() -> answer(request.poll()));
        answer(request.abandon());
        boolean omitted = failure != null && failure.getCause() instanceof UnsupportedOperationException;
        if (omitted) {
            Conformance.notPromised(getClass(), "poll()", rule);
        }
        return omitted;
    }

    @Rule
    void L75_theHolderOfALeaseIsToldOfAForcedRelease() throws Exception {
        if (hasNoAdmin("L75") || hasNoLeases("L75") || hasNoPolls("L75")) {
            return;
        }
        LockClient holding = client(shortTtl());
        LockClient others = client(LONG_TTL);
        LockAdmin admin = others.admin();
        Hold beside = holding.mutex(name + ":beside").withLease(LONG_TTL).acquire(patience());
        Hold revoked = holding.mutex(name).withLease(LONG_TTL, LONG_TTL).acquire(patience());
        Hold deleted = holding.mutex(name + ":now").withLease(LONG_TTL).acquire(patience());
        CountDownLatch revokedIsTold = whenLost(revoked);
        CountDownLatch deletedIsTold = whenLost(deleted);
        CompletableFuture<Boolean> toldFirst =
                others.mutex(name).acquireAsync(LONG_WAIT).thenApply(next -> revokedIsTold.getCount() == 0);

        assertThat(admin.forceRelease(name, REASON)).isPresent();
        assertThat(admin.forceReleaseImmediately(deleted.name(), REASON)).isPresent();
        Hold next = others.mutex(deleted.name()).withLease(LONG_TTL).acquire(patience());
        Duration promised = shortTtl().dividedBy(3);
        await("onLost after forceRelease", revokedIsTold, promised.multipliedBy(5));
        await("onLost after forceReleaseImmediately", deletedIsTold, promised.multipliedBy(5));

        assertThatThrownBy(revoked::check).isInstanceOf(LockLostException.class).hasMessageContaining(REASON);
        assertThat(answer(toldFirst)).as("the holder was told first").isTrue();
        deleted.closeAndWait(patience());
        assertThat(admin.inspect(next.name())).as("the next holder's lock").isPresent();
        beside.check();
        assertThat(admin.inspect(beside.name()).orElseThrow().left().orElse(LONG_TTL))
                .as("the rest of a lease that was polled")
                .isGreaterThan(shortTtl());
    }

    private static CountDownLatch whenLost(Hold hold) {
        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        return lost;
    }
}
