package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.redis.internal.ChannelRights;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The moment at which the outcome of a proposal to five nodes is certain. */
class ProposalVotesTest {
    private static final NodeAnswer YES = new NodeAnswer.Voted();
    private static final NodeAnswer A = new NodeAnswer.Taken("a:1 7", ofSeconds(2));
    private static final NodeAnswer B = new NodeAnswer.Taken("b:1 8", ofSeconds(3));
    private static final NodeAnswer LOW = new NodeAnswer.TooLow(9);
    private static final NodeAnswer SILENT = new NodeAnswer.Absent("no answer in time");

    private static CompletableFuture<ProposalOutcome> outcome(NodeAnswer... answers) {
        List<RedlockNode> nodes = IntStream.range(0, 5)
                .mapToObj(i -> new RedlockNode(
                        "node " + i,
                        new NodeConnection(
                                () -> {
                                    throw new IllegalStateException("not needed");
                                },
                                client -> {},
                                client -> {},
                                Runnable::run,
                                System::nanoTime),
                        NodeScripts.load(),
                        Collections.emptyList(),
                        new ChannelRights(RedlockKeys.ALL)))
                .toList();
        ProposalVotes ballot = new ProposalVotes(nodes);
        for (int i = 0; i < answers.length; i++) {
            ballot.count(i, answers[i]);
        }
        return ballot.outcome();
    }

    @Test
    void majority_winsWhateverOthersAnswer() {
        assertThat(outcome(YES, YES)).isNotDone();
        assertThat(outcome(YES, YES, YES)).isCompletedWithValue(new ProposalOutcome.Won());
        assertThat(outcome(A, SILENT, YES, YES, YES)).isCompletedWithValue(new ProposalOutcome.Won());
    }

    @Test
    void majorityForAnother_holdsLock() {
        assertThat(outcome(A, A, A)).isCompletedWithValue(new ProposalOutcome.Held(ofSeconds(2)));
        assertThat(outcome(A, A, B, YES)).as("the missing vote may be for a").isNotDone();
        assertThat(outcome(A, A, B, YES, A)).isCompletedWithValue(new ProposalOutcome.Held(ofSeconds(2)));
    }

    @Test
    void lowValue_isReportedWhenHigherOneMayWin() {
        assertThat(outcome(LOW, LOW)).isNotDone();
        assertThat(outcome(LOW, LOW, LOW)).isCompletedWithValue(new ProposalOutcome.Outbid(9));
        assertThat(outcome(YES, LOW, LOW, A, A)).isCompletedWithValue(new ProposalOutcome.Outbid(9));
    }

    @Test
    void votesWithoutMajority_areSplit() {
        assertThat(outcome(YES, YES, A, A)).isNotDone();
        assertThat(outcome(YES, YES, A, A, B)).isCompletedWithValue(new ProposalOutcome.Split());
        assertThat(outcome(YES, YES, A, SILENT, SILENT))
                .as("a may have the lock")
                .isCompletedWithValue(new ProposalOutcome.Split());
    }

    @Test
    void tooFewVotingNodes_areReportedWithReasons() {
        assertThat(outcome(YES, SILENT, SILENT)).isNotDone();
        assertThat(outcome(YES, SILENT, SILENT, SILENT))
                .isCompletedWithValueMatching(outcome -> outcome instanceof ProposalOutcome.NoQuorum none
                        && none.why()
                                .startsWith("fewer than 3 of 5 nodes can vote: node 1: no answer in time; node 2"));
    }
}
