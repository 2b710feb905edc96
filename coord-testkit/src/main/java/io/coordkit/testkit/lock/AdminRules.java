package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tests how operators inspect locks and release them by force. Part of {@link LockBackendContract}. */
abstract class AdminRules extends SemaphoreRules {
    static final String REASON = "host web-1 is being taken down";

    /** The maximum difference between the clocks of the store and this process. */
    private static final Duration CLOCKS = Duration.ofMinutes(1);

    /**
     * Returns whether the backend has no admin functions. If it has none, checks that {@code LockClient.admin} is
     * rejected, and records the rule as not promised.
     */
    boolean hasNoAdmin(String rule) {
        LockBackend backend = backend();
        if (backend.admin().isPresent()) {
            return false;
        }
        assertThatThrownBy(client(LONG_TTL)::admin)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(backend.guarantees().backend());
        Conformance.notPromised(getClass(), "admin()", rule);
        return true;
    }

    /**
     * A TTL that a lock outlasts although the machine pauses. It is short enough that the test can wait for the next
     * renewal, which comes after a third of this time.
     */
    Duration notSoonExpired() {
        return shortTtl().multipliedBy(10);
    }

    @Rule
    void L45_inspectionShowsTheHolderAndTheWaiters() throws Exception {
        if (hasNoAdmin("L45")) {
            return;
        }
        LockAdmin admin = client(LONG_TTL).admin();
        assertThat(admin.inspect(name)).as("of a free lock").isEmpty();
        FencedLock watched = client(LONG_TTL).mutex(name).asReentrantLock();
        assertThat(watched.isLocked()).as("isLocked of a free lock").isFalse();
        Instant before = Instant.now();
        try (Hold hold = client(LONG_TTL).mutex(name).acquire(patience())) {
            LockStatus status = admin.inspect(name).orElseThrow();
            assertThat(status.name()).isEqualTo(name);
            assertThat(watched.isLocked()).as("isLocked of a held lock").isTrue();
            assertThat(status.grant()).isEqualTo(hold.token() >> 10);
            assertThat(status.leastToken()).isEqualTo(hold.token());
            assertThat(status.holder())
                    .as("the holder, with this process's id")
                    .contains("." + ProcessHandle.current().pid() + ".");
            assertThat(status.waiters()).isZero();
            assertThat(status.revoked()).isFalse();
            assertThat(admin.forceRelease(name, hold.token() - 1, REASON))
                    .as("with another token")
                    .isEmpty();
            assertThat(admin.forceReleaseImmediately(name, hold.token() - 1, REASON))
                    .as("with another token")
                    .isEmpty();
            status.since()
                    .ifPresent(since -> assertThat(since)
                            .isBetween(
                                    before.minus(CLOCKS),
                                    before.plus(patience()).plus(CLOCKS)));
            status.left().ifPresent(left -> assertThat(left).isBetween(Duration.ZERO, LONG_TTL));

            for (int waiters = 1; waiters <= 2; waiters++) {
                DelegatingBackend wire = new DelegatingBackend(openBackend());
                CountDownLatch queued = new CountDownLatch(1);
                wire.onPending(candidacy -> queued.countDown());
                var _ = client(wire, LONG_TTL).mutex(name).acquireAsync(LONG_WAIT);
                await("the request is queued", queued, patience());
                LockStatus now = admin.inspect(name).orElseThrow();
                assertThat(now.waiters()).isEqualTo(queuesWaiters() ? waiters : 0);
                assertThat(now.holder()).isEqualTo(status.holder());
            }
        }
    }

    @Rule
    void L46_theListHasTheUsedNamesWithThatPrefix() throws Exception {
        if (hasNoAdmin("L46")) {
            return;
        }
        LockClient client = client(LONG_TTL);
        LockAdmin admin = client(LONG_TTL).admin();
        List<String> used = List.of(name + "*[a]?", name + "*[a]?/\u00e4 {x}", name + "\\");
        for (String each : used) {
            client.mutex(each).acquire(patience());
        }
        client.mutex(name + "free").acquire(patience()).close();
        client.close(); // returns when its locks are free
        LockClient other = client(LONG_TTL);
        for (String each : used) {
            other.mutex(each).acquire(patience());
        }
        assertThat(admin.list(name, 100))
                .containsExactlyElementsOf(used.stream().sorted().toList());
        assertThat(admin.list(name + "*", 100)).containsExactlyElementsOf(used.subList(0, 2));
        assertThat(admin.list(name + "\\", 100)).containsExactly(name + "\\");
        assertThat(admin.list(name, 2)).hasSize(2).isSubsetOf(used);
        assertThat(admin.list("", LockAdmin.MOST_NAMES)).containsAll(used);
        assertThat(paged(admin, name + "*", 100)).extracting(LockStatus::name).hasSameElementsAs(used.subList(0, 2));
        assertThat(paged(admin, name, 2)).extracting(LockStatus::name).hasSameElementsAs(used);
    }

    /** Returns the holders on all pages. */
    static List<LockStatus> paged(LockAdmin admin, String prefix, int limit) throws InterruptedException {
        List<LockStatus> holders = new ArrayList<>();
        Set<String> cursors = new HashSet<>();
        String after = "";
        do {
            LockPage page = admin.page(prefix, after, limit);
            holders.addAll(page.holders());
            after = page.next();
            assertThat(cursors.add(after)).as("each page has another cursor").isTrue();
        } while (!after.isEmpty());
        return holders;
    }

    @Rule
    void L47_aForcedReleaseIsReportedBeforeTheNextGrant() throws Exception {
        if (hasNoAdmin("L47")) {
            return;
        }
        LockClient holding = client(notSoonExpired());
        Hold hold = holding.mutex(name).acquire(patience());
        Hold beside = holding.mutex(name + ":beside").acquire(patience());
        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        CompletableFuture<Boolean> toldFirst = client(shortTtl())
                .mutex(name)
                .acquireAsync(LONG_WAIT)
                .thenApply(next -> {
                    boolean told = lost.getCount() == 0;
                    assertThat(next.token()).isGreaterThan(hold.token());
                    next.close();
                    return told;
                });
        LockAdmin admin = client(LONG_TTL).admin();
        LockStatus was = admin.forceRelease(name, REASON).orElseThrow();
        assertThat(was.leastToken()).isLessThanOrEqualTo(hold.token());
        assertThat(toldFirst.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                .as("the holder was told first")
                .isTrue();
        assertThatThrownBy(hold::check).isInstanceOf(LockLostException.class).hasMessageContaining(REASON);
        hold.close();
        long end = System.nanoTime() + patience().toNanos();
        while (!isKnownAsFree(admin)) { // the next holder's release may still be under way
            TooLate.check(end, "%s is free", name);
            TimeUnit.MILLISECONDS.sleep(10);
        }
        TimeUnit.MILLISECONDS.sleep(shortTtl().toMillis());
        beside.check();
        assertThat(admin.inspect(name + ":beside")).isPresent();
    }

    /** While a release has reached only some nodes of Redlock and another node is down, the state is unknown. */
    private boolean isKnownAsFree(LockAdmin admin) throws InterruptedException {
        try {
            return admin.inspect(name).isEmpty();
        } catch (BackendUnreachableException unknown) {
            return false;
        }
    }

    @Rule
    void L48_anImmediateReleaseGrantsTheLock_andIsReportedAtTheRenewal() throws Exception {
        if (hasNoAdmin("L48")) {
            return;
        }
        Hold hold = client(notSoonExpired()).mutex(name).acquire(patience());
        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        Mutex other = client(LONG_TTL).mutex(name);
        CompletableFuture<Hold> waiting = other.acquireAsync(LONG_WAIT);
        LockAdmin admin = client(LONG_TTL).admin();
        assertThat(admin.forceReleaseImmediately(name, REASON)).isPresent();
        Hold next = waiting.get(patience().toMillis(), TimeUnit.MILLISECONDS);
        assertThat(next.token()).isGreaterThan(hold.token());
        await("onLost", lost, patience());
        assertThatThrownBy(hold::check).isInstanceOf(LockLostException.class);
        hold.close();
        next.check();
        assertThat(admin.inspect(name).orElseThrow().grant()).isEqualTo(next.token() >> 10);
        next.close();
    }

    @Rule
    void L49_invalidAdminCallsAreRefused() throws Exception {
        if (hasNoAdmin("L49")) {
            return;
        }
        LockAdmin admin = client(LONG_TTL).admin();
        assertThat(admin.forceRelease(name, REASON)).as("of a free lock").isEmpty();
        assertThat(admin.forceReleaseImmediately(name, REASON))
                .as("of a free lock")
                .isEmpty();
        for (String reason : List.of("", "  ", "x".repeat(201), "line\nend")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> admin.forceRelease(name, reason))
                    .withMessageContaining("reason");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> admin.forceReleaseImmediately(name, reason))
                    .withMessageContaining("reason");
        }
        for (int limit : List.of(0, -1, LockAdmin.MOST_NAMES + 1)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> admin.list("", limit))
                    .withMessageContaining("limit")
                    .withMessageContaining(Integer.toString(limit));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> admin.inspect(""));
    }
}
