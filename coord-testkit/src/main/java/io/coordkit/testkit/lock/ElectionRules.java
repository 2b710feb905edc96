package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LeaderStatus;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.TooLate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Tests the candidates of {@link LeaderElection#join}, and their addresses. Part of {@link LockBackendContract}. */
abstract class ElectionRules extends AdminRules {
    private static final String FIRST = "https://web-1.example:8080/a b/\u00fc";
    private static final String LAST = "[::1]:8080";

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private boolean inspects;

    @Rule
    @SuppressWarnings("try") // a candidate leaves early, and is also closed after a failure
    void L91_aCandidateLeadsUntilItLeavesOrResigns_andEveryClientFindsItsAddress() throws Exception {
        LockClient visitor = client(LONG_TTL);
        inspects = backend().admin().isPresent();
        try (LeaderElection first = join("first", FIRST)) {
            long token = awaitTerm(first, 0);
            awaitAddress(visitor, Optional.of(FIRST));
            try (LeaderElection second =
                    LeaderElection.stand(client(LONG_TTL), name, term -> new CountDownLatch(1).await())) {
                assertThat(second.await(A_WHILE)).as("a second leader").isFalse();
                first.close();
                token = awaitTerm(second, token);
                awaitAddress(visitor, Optional.empty());
                try (LeaderElection last = join("last", LAST)) {
                    second.close();
                    awaitTerm(last, token);
                    awaitAddress(visitor, Optional.of(LAST));
                    last.resign();
                    assertThat(calls).startsWith("first elected", "first deposed", "last elected", "last deposed");
                }
            }
        }
    }

    private LeaderElection join(String candidate, String address) {
        return LeaderElection.join(client(LONG_TTL), name, address, new LeaderListener() {
            @Override
            public void elected(Hold leadership) {
                calls.add(candidate + " elected");
            }

            @Override
            public void deposed() {
                calls.add(candidate + " deposed");
            }
        });
    }

    private long awaitTerm(LeaderElection candidate, long lastToken) throws InterruptedException {
        if (!candidate.await(patience())) {
            throw new TooLate("Not within " + patience() + ": a leader", null);
        }
        long token = candidate.token().orElseThrow();
        assertThat(token).isGreaterThan(lastToken);
        return token;
    }

    /** A leader publishes its address again if the store was too slow at first. */
    private void awaitAddress(LockClient visitor, Optional<String> expected) throws InterruptedException {
        if (!inspects) {
            return;
        }
        long began = System.nanoTime();
        Optional<String> found = addressOfLeader(visitor);
        while (found.isEmpty() && expected.isPresent()) {
            TooLate.check(began + patience().toNanos(), "the address of the leader of %s is known", name);
            Patiently.pause(began);
            found = addressOfLeader(visitor);
        }
        assertThat(found).isEqualTo(expected);
    }

    private Optional<String> addressOfLeader(LockClient visitor) throws InterruptedException {
        return LeaderElection.leaderOf(visitor, name).flatMap(LeaderStatus::address);
    }
}
