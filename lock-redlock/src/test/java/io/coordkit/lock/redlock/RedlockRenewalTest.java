package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renewals also ask nodes that have not voted for the holder. */
class RedlockRenewalTest {
    /** The TTL is longer than a busy machine may delay a renewal. */
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofSeconds(18), ofSeconds(4));

    private static final Duration MAX_WAIT = ofSeconds(60);
    private static final String NAME = "sku:4711";
    private static final String ANOTHERS = "another:1 1";

    private TestNodes nodes;
    private LockClient client;

    @BeforeEach
    void start() {
        nodes = TestNodes.startReady(5, OPTIONS);
        client = nodes.openClient();
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.close();
    }

    /**
     * Acquires the lock with the votes of the first three nodes. The other two have a vote for another candidate, which
     * is then deleted.
     */
    private Hold electedByThree() throws InterruptedException {
        String key = RedlockKeys.of(NAME).lock();
        for (int node : List.of(3, 4)) {
            nodes.server(node).command("SET", key, ANOTHERS);
        }
        Hold hold = client.mutex(NAME).acquire(MAX_WAIT);
        assertThat(List.of(3, 4)).allMatch(node -> ANOTHERS.equals(nodes.voteOf(node, NAME)));
        for (int node : List.of(3, 4)) {
            nodes.server(node).command("DEL", key);
        }
        return hold;
    }

    @Test
    void holderWithBareMajority_getsOtherVotes_andSurvivesLossOfTwoVoters() throws Exception {
        Hold hold = electedByThree();
        String vote = nodes.voteOf(0, NAME);
        Patiently.await(
                "the votes of the others",
                MAX_WAIT,
                () -> nodes.voteOf(3, NAME) != null && nodes.voteOf(4, NAME) != null);
        assertThat(List.of(nodes.voteOf(3, NAME), nodes.voteOf(4, NAME))).containsOnly(vote);
        nodes.kill(0);
        nodes.kill(1);
        Patiently.awaitRenewal(hold); // may have been under way before
        Patiently.awaitRenewal(hold);
        hold.close();
        Patiently.await(
                "the votes are released",
                MAX_WAIT,
                () -> List.of(2, 3, 4).stream().allMatch(node -> nodes.voteOf(node, NAME) == null));
    }

    @Test
    void voterLostBeforeFirstRenewal_isReplacedByNodeThatHasNotVoted() throws Exception {
        Hold hold = electedByThree();
        nodes.kill(0);
        Patiently.awaitRenewal(hold);
        String vote = nodes.voteOf(1, NAME);
        assertThat(vote).isNotNull();
        Patiently.await("the vote of node 3", MAX_WAIT, () -> Objects.equals(nodes.voteOf(3, NAME), vote));
    }

    @Test
    void deletedLock_isNotVotedForAgain() throws Exception {
        Hold hold = electedByThree();
        CountDownLatch lost = new CountDownLatch(1);
        hold.onLost(lost::countDown);
        Patiently.await(
                "the votes of all", MAX_WAIT, () -> nodes.voteOf(3, NAME) != null && nodes.voteOf(4, NAME) != null);
        nodes.loseLock(NAME);
        assertThat(lost.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        assertThatThrownBy(hold::check).isInstanceOf(LockLostException.class);
    }
}
