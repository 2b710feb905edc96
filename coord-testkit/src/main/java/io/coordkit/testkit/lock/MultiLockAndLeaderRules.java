package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.Leader;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.MultiHold;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;

/**
 * Tests multi-locks and leader elections, which Coordkit builds on top of every backend. Part of
 * {@link LockBackendContract}.
 */
abstract class MultiLockAndLeaderRules extends OutageRules {
    private static final int ROUNDS = 10;

    private final List<LeaderElection> elections = new ArrayList<>();

    /** The number of a candidate that was elected as leader, and its fencing token. */
    private record Term(int candidate, long token) {}

    @AfterEach
    void endElections() {
        elections.forEach(LeaderElection::close);
    }

    private List<String> names(String... suffixes) {
        return List.of(suffixes).stream().map(suffix -> name + suffix).toList();
    }

    @Rule
    void L40_locksTakenTogetherAreAllHeldOrNone() throws Exception {
        LockClient mine = client(LONG_TTL);
        LockClient other = client(LONG_TTL);
        try (Hold inTheWay = other.mutex(name + "b").acquire(patience())) {
            assertThat(mine.multiLock(names("c", "b", "a")).tryAcquire()).isEmpty();
            assertStaysBusy(() -> mine.multiLock(names("c", "b", "a")).acquire(A_WHILE))
                    .hasMessageContaining(name + "a, " + name + "b, " + name + "c");
            inTheWay.check();
            acquireSoon(other.mutex(name + "a")).close();
            acquireSoon(other.mutex(name + "c")).close();
        }
        try (MultiHold all = mine.multiLock(names("c", "b", "a", "b")).acquire(patience())) {
            assertThat(all.names()).containsExactlyElementsOf(names("a", "b", "c"));
            for (String each : all.names()) {
                assertThat(other.mutex(each).tryAcquire()).as(each).isEmpty();
            }
        }
        for (String each : names("a", "b", "c")) {
            acquireSoon(other.mutex(each)).close();
        }
        assertThatIllegalArgumentException().isThrownBy(() -> mine.multiLock(List.of()));
    }

    /**
     * Two clients repeatedly acquire several locks, one of which both need. A third client holds this common lock until
     * both clients wait for it.
     */
    @Rule
    void L41_locksWantedInAnyOrderNeverBlockEachOther() throws Exception {
        LockClient mine = client(LONG_TTL);
        LockClient other = client(LONG_TTL);
        Hold inTheWay = client(LONG_TTL).mutex(name + "b").acquire(patience());
        AtomicInteger inside = new AtomicInteger();
        CompletableFuture<Void> two = inThread(() -> takeRepeatedly(other, names("c", "b"), inside));
        TimeUnit.MILLISECONDS.sleep(A_WHILE.toMillis());
        CompletableFuture<Void> three = inThread(() -> takeRepeatedly(mine, names("a", "b", "c"), inside));
        TimeUnit.MILLISECONDS.sleep(A_WHILE.toMillis());
        inTheWay.close();
        two.get(patience().multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
        three.get(patience().multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
    }

    private void takeRepeatedly(LockClient client, List<String> names, AtomicInteger inside)
            throws InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            try (MultiHold held = client.multiLock(names).acquire(patience())) {
                assertThat(inside.incrementAndGet()).as("holders of b").isEqualTo(1);
                held.check();
                inside.decrementAndGet();
            }
        }
    }

    @Rule
    void L42_theLossOfOneLockIsTheLossOfAll_andEachHasItsOwnToken() throws Exception {
        LockClient mine = client(shortTtl());
        long before;
        try (MultiHold first = mine.multiLock(names("a", "b")).acquire(patience())) {
            before = first.token(name + "b");
            assertThat(first.hold(name + "b").token()).isEqualTo(before);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> first.token("of another"))
                    .withMessageContaining("of another");
        }
        MultiHold held = mine.multiLock(names("a", "b")).acquire(patience());
        assertThat(held.token(name + "b")).isGreaterThan(before);
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        held.onLost(() -> told.add("lost"));
        loseFromStore(name + "a");
        loseFromStore(name + "b");
        assertThat(told.poll(patience().toMillis(), TimeUnit.MILLISECONDS)).isEqualTo("lost");
        assertThat(held.isHeld()).isFalse();
        assertThat(held.remaining()).isZero();
        assertThatThrownBy(held::check).isInstanceOf(LockLostException.class);
        held.close();
        assertThat(told.poll(A_WHILE.toMillis(), TimeUnit.MILLISECONDS))
                .as("a second call of onLost")
                .isNull();
    }

    @Rule
    void L43_oneCandidateLeadsAtATime_andTheNextHasAGreaterToken() throws Exception {
        BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
        AtomicInteger leading = new AtomicInteger();
        for (int candidate = 0; candidate < 3; candidate++) {
            addCandidate(LONG_TTL, candidate, terms, leading);
        }
        Term first = next(terms);
        assertThat(terms.poll(A_WHILE.toMillis(), TimeUnit.MILLISECONDS))
                .as("a second leader")
                .isNull();
        assertThat(elections.stream().filter(LeaderElection::isLeader)).hasSize(1);
        assertThat(elections.get(first.candidate()).token()).hasValue(first.token());

        elections.get(first.candidate()).close();
        Term second = next(terms);
        assertThat(second.candidate()).isNotEqualTo(first.candidate());
        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(elections.get(first.candidate()).isLeader()).isFalse();
    }

    @Rule
    void L44_aLeaderThatLosesTheLockIsInterrupted_andTakesPartAgain() throws Exception {
        BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
        AtomicInteger leading = new AtomicInteger();
        addCandidate(shortTtl(), 0, terms, leading);
        Term first = next(terms);
        loseFromStore(name);
        Term second = next(terms);
        assertThat(second.token()).isGreaterThan(first.token());
    }

    @Rule
    void L44_aLeaderThatResignsOrFails_takesPartAgain() throws Exception {
        BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
        AtomicInteger count = new AtomicInteger();
        elections.add(LeaderElection.stand(client(LONG_TTL), name, hold -> {
            int term = count.incrementAndGet();
            terms.add(new Term(term, hold.token()));
            hold.close();
            if (term == 1) {
                throw new NoClassDefFoundError("what the first leader needs");
            }
            if (term == 3) {
                new CountDownLatch(1).await();
            }
        }));
        for (int term = 1; term <= 3; term++) {
            assertThat(next(terms).candidate()).isEqualTo(term);
        }
    }

    private void addCandidate(Duration ttl, int candidate, BlockingQueue<Term> terms, AtomicInteger leading) {
        Leader leader = hold -> {
            if (leading.incrementAndGet() != 1) {
                terms.add(new Term(candidate, -1));
            }
            try {
                terms.add(new Term(candidate, hold.token()));
                new CountDownLatch(1).await();
            } finally {
                leading.decrementAndGet();
            }
        };
        elections.add(LeaderElection.stand(client(ttl), name, leader));
    }

    private Term next(BlockingQueue<Term> terms) throws InterruptedException {
        Term term = terms.poll(patience().toMillis(), TimeUnit.MILLISECONDS);
        if (term == null) {
            throw new TooLate("Not within " + patience() + ": a leader", null);
        }
        assertThat(term.token()).as("the token of the only leader").isPositive();
        return term;
    }
}
