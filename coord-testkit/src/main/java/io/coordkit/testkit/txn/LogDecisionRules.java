package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a transaction log stores, reads and keeps decisions. Part of {@link TxnLogContract}. */
abstract class LogDecisionRules extends TxnLogFixture {
    @Test
    final void T1_aDecisionIsFoundByteForByte() {
        TxnLog log = log();
        byte[] everyByte = new byte[256];
        IntStream.range(0, 256).forEach(i -> everyByte[i] = (byte) i);
        List<TxnBranch> branches = List.of(
                branch("1", "order", everyByte),
                branch("2", "~" + "p".repeat(63)),
                branch("b".repeat(32), "inventory", new byte[Payload.MAX_BYTES]));
        TxnProposal proposal = proposal(log, gid, Decision.COMMIT, branches.toArray(TxnBranch[]::new));

        TxnRecord written = log.decide(proposal);

        assertThat(written.state()).isEqualTo(TxnState.COMMITTING);
        assertThat(written.branches()).isEqualTo(branches);
        assertThat(written.epoch()).isEqualTo(1);
        assertThat(written.coordinator()).isEqualTo("other/1");
        assertThat(written.deadline().toEpochMilli())
                .isEqualTo(proposal.deadline().toEpochMilli());
        assertThat(log.find(gid)).hasValue(written);
    }

    @Test
    @InSurroundings
    final void T2_anEntryIsMadeOnce() throws Exception {
        TxnLog log = log();
        TxnRecord first = commit(log, gid, branch("1", "first", (byte) 1));

        assertThat(commit(log, gid, branch("1", "second"))).isEqualTo(first);
        assertThat(log.find(gid)).hasValue(first);
        for (int round = 0; round < ROUNDS; round++) {
            String contended = gid + "-" + round;
            List<Callable<TxnRecord>> deciders = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                TxnProposal own = proposal(log, contended, Decision.COMMIT, branch("1", "by-" + i));
                deciders.add(() -> log.decide(own));
            }
            assertThat(new HashSet<>(Crowd.run(deciders))).hasSize(1);
        }
    }

    @Test
    final void T3_theFirstDecisionStands() throws Exception {
        TxnLog log = log();
        String unusual = "r\u0131za g\u00f6sterilmedi \ud83c\udfb2 " + "x".repeat(Decision.MAX_REASON - 22);
        assertThat(abort(log, gid, unusual, branch()).decision()).isEqualTo(Decision.abort(unusual));
        assertThat(commit(log, gid, branch()).decision()).isEqualTo(Decision.abort(unusual));
        assertThat(abort(log, gid, "later", branch()).decision()).isEqualTo(Decision.abort(unusual));
        assertThat(log.status(gid).orElseThrow().reason()).isEqualTo(unusual);
        for (int round = 0; round < ROUNDS; round++) {
            String contended = gid + "-" + round;
            List<Callable<Decision>> deciders = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                TxnProposal own =
                        proposal(log, contended, i % 2 == 0 ? Decision.COMMIT : Decision.abort("by " + i), branch());
                deciders.add(() -> log.decide(own).decision());
            }
            Set<Decision> answers = new HashSet<>(Crowd.run(deciders));
            assertThat(answers).hasSize(1);
            assertThat(answers)
                    .containsExactly(
                            abort(log, contended, "asked again", branch()).decision());
        }
    }

    @Test
    final void T4_aCommitAfterTheDeadlineIsAnAbort() {
        TxnLog log = log();
        decided.add(gid);
        TxnRecord standing = log.decide(new TxnProposal(gid, Decision.COMMIT, log.now(), "other/1", List.of(branch())));

        assertThat(standing.decision().isCommit()).isFalse();
        assertThat(standing.reason()).isNotEmpty();
        assertThat(standing.branches()).as("branches to cancel").containsExactly(branch());
        assertThat(abort(log, gid, "again", branch())).isEqualTo(standing);
    }

    @Test
    final void T5_aFinishedTransactionKeepsItsDecision() {
        TxnLog log = log();
        commit(log, gid + "-commit", branch());
        abort(log, gid + "-abort", "why", branch());
        List<String> all = List.of(gid + "-commit", gid + "-unknown", gid + "-abort");

        log.finish(all);
        log.finish(all);
        log.finish(List.of());

        assertThat(state(log, "-commit")).isEqualTo(TxnState.COMMITTED);
        assertThat(state(log, "-abort")).isEqualTo(TxnState.ABORTED);
        assertThat(log.status(gid + "-unknown")).isEmpty();
        assertThat(abort(log, gid + "-commit", "late", branch()).state()).isEqualTo(TxnState.COMMITTED);
        assertThat(commit(log, gid + "-abort", branch()).reason()).isEqualTo("why");
    }

    private TxnState state(TxnLog log, String suffix) {
        return log.status(gid + suffix).orElseThrow().state();
    }

    @Test
    final void T8_acknowledgedEntriesAreVisibleToOtherLogs() {
        TxnLog mine = log();
        TxnLog other = log();
        TxnRecord written = commit(mine, gid, branch());
        assertThat(other.find(gid)).hasValue(written);
        mine.close();
        assertThat(other.status(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTING);
        assertThat(log().status(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTING);
    }

    @Test
    final void T9_gidsDifferByEveryCharacter() {
        TxnLog log = log();
        String longest = gid + "!~" + "x".repeat(64 - gid.length() - 3);
        commit(log, longest + "a", branch("1", "lower"));
        commit(log, longest + "A", branch("1", "upper"));
        commit(log, longest.toUpperCase(Locale.ROOT) + "a", branch("1", "shout"));

        assertThat(participant(log, longest + "a")).isEqualTo("lower");
        assertThat(participant(log, longest + "A")).isEqualTo("upper");
    }

    private static String participant(TxnLog log, String id) {
        return log.find(id).orElseThrow().branches().get(0).participant();
    }

    @Test
    final void T10_readingDecidesNothing() {
        TxnLog log = log();

        assertThat(log.status(gid)).isEmpty();
        assertThat(log.find(gid)).isEmpty();
        log.finish(List.of(gid));

        assertThat(commit(log, gid, branch()).state()).isEqualTo(TxnState.COMMITTING);
    }

    @Test
    final void T11_aMalformedGidIsRefusedWithItsValue() {
        TxnLog log = log();
        for (String bad : List.of("", "with space", "x".repeat(65), "\u00fc", "tab\t")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> log.status(bad))
                    .withMessageContaining("'" + bad + "'");
            assertThatIllegalArgumentException().isThrownBy(() -> log.find(bad));
        }
    }

    @Test
    final void T14_anAbortWithoutBranchesIsFinishedAtOnce_andStands() {
        TxnLog log = log();
        assertThat(abort(log, gid, "why").state()).isEqualTo(TxnState.ABORTED);
        assertThat(log.unfinished(10)).isEmpty();
        assertThat(commit(log, gid, branch()).reason()).isEqualTo("why");
    }

    @Test
    final void T15_anInquiryAbortsNothingThatCanStillBeDecided() {
        TxnLog log = log();
        String alive = join(log);
        TxnProposal inquiry =
                new TxnProposal(gid, Decision.abort("asked"), log.now().plus(LONG), alive, List.of());

        assertThat(log.resolve(inquiry)).isEmpty();
        TxnRecord standing = commit(log, gid, branch());
        assertThat(standing.decision()).isEqualTo(Decision.COMMIT);
        assertThat(log.resolve(inquiry)).as("the existing decision").hasValue(standing);
    }

    @Test
    @InSurroundings
    final void T16_anInquiryAbortsWhatCannotBeDecidedAnyMore() {
        TxnLog log = log();
        String alive = join(log);
        String gone = join(log);
        log.leave(gone);
        List<TxnProposal> inquiries = List.of(
                new TxnProposal(gid + "-late", Decision.abort("asked"), log.now(), alive, List.of()),
                new TxnProposal(
                        gid + "-gone", Decision.abort("asked"), log.now().plus(LONG), gone, List.of()),
                new TxnProposal(
                        gid + "-never", Decision.abort("asked"), log.now().plus(LONG), "never/1", List.of()));
        for (TxnProposal inquiry : inquiries) {
            assertThat(log.resolve(inquiry).orElseThrow().decision()).isEqualTo(Decision.abort("asked"));
            assertThat(commit(log, inquiry.gid(), branch()).reason()).isEqualTo("asked");
        }
    }
}
