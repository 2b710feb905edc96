package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/**
 * Tests which coordinator may claim (take over) an unfinished transaction, and for how long. Part of
 * {@link TxnLogContract}.
 */
abstract class LogClaimRules extends LogDecisionRules {
    /** How many transactions the claimants compete for. With few, a claim that is not atomic often goes unnoticed. */
    private static final int ABANDONED = 20;

    @Test
    @InSurroundings
    final void T7_abandonedTransactionsAreClaimedOnce_withAHigherEpoch() throws Exception {
        TxnLog log = log();
        TxnRecord was = commit(log, gid, branch());
        List<String> abandoned = new ArrayList<>(List.of(gid));
        for (int i = 1; i < ABANDONED; i++) {
            abandoned.add(commit(log, gid + "-" + i, branch()).gid());
        }
        List<Callable<List<TxnRecord>>> claimants = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            String coordinator = join(log);
            claimants.add(() -> log.claim(coordinator, ABANDONED));
        }

        List<TxnRecord> claimed =
                Crowd.run(claimants).stream().flatMap(List::stream).toList();

        assertThat(claimed).extracting(TxnRecord::gid).containsExactlyInAnyOrderElementsOf(abandoned);
        log.finish(abandoned.subList(1, ABANDONED));
        TxnRecord mine = claimed.stream()
                .filter(each -> each.gid().equals(gid))
                .findFirst()
                .orElseThrow();
        assertThat(mine.epoch()).isEqualTo(was.epoch() + 1);
        assertThat(mine.branches()).isEqualTo(was.branches());
        assertThat(log.find(gid)).hasValue(mine);
        log.leave(mine.coordinator());
        String next = join(log);
        assertThat(log.claim(next, 10)).extracting(TxnRecord::epoch).containsExactly(was.epoch() + 2);
        log.leave(next);
        log.finish(List.of(gid));
        assertThat(log.claim(join(log), 10))
                .as("claims of a finished transaction")
                .isEmpty();
    }

    @Test
    final void T12_transactionsOfACoordinatorWithALeaseAreNotClaimed() {
        TxnLog log = log();
        String owner = join(log);
        decided.add(gid);
        log.decide(new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), owner, List.of(branch())));
        String other = join(log);

        assertThat(log.claim(other, 10)).isEmpty();
        assertThat(log.find(gid).orElseThrow().coordinator()).isEqualTo(owner);
        log.leave(owner);
        assertThat(log.claim(other, 10)).extracting(TxnRecord::gid).containsExactly(gid);
        log.leave(other);
        assertThat(log.claim(other, 10))
                .as("claims of its own transaction after its lease")
                .isEmpty();
    }

    @Test
    @InSurroundings
    final void T13_aLeaseLastsForTheStatedTime_orUntilItsNameIsUsedAgain() {
        TxnLog log = log();
        String name = "coordinator-" + UUID.randomUUID();
        CoordinatorLease first = log.join(name, Duration.ofMillis(1));
        awaitTick(log);
        awaitTick(log);
        decided.add(gid);
        log.decide(new TxnProposal(gid, Decision.COMMIT, log.now().plus(LONG), first.coordinator(), List.of(branch())));
        assertThat(log.claim(join(log), 10))
                .as("claims after the lease has expired")
                .hasSize(1);
        TxnRecord claimed = log.find(gid).orElseThrow();

        CoordinatorLease renewed = log.renew(first.coordinator(), LONG).orElseThrow();
        assertThat(renewed.coordinator()).isEqualTo(first.coordinator());
        assertThat(Duration.between(renewed.now(), renewed.until())).isGreaterThan(LONG.dividedBy(2));
        assertThat(log.find(gid)).as("the claimed transaction").hasValue(claimed);

        CoordinatorLease second = log.join(name, LONG);
        assertThat(second.coordinator()).isNotEqualTo(first.coordinator());
        assertThat(log.renew(first.coordinator(), LONG)).isEmpty();
        assertThat(log.renew(second.coordinator(), LONG)).isPresent();
        log.leave(second.coordinator());
        assertThat(log.renew(second.coordinator(), LONG))
                .as("renewal after leaving")
                .isEmpty();
    }

    @Test
    final void T18_aTransactionThatNeedsAttentionKeepsItsNote_untilItIsRetried() {
        TxnLog log = log();
        TxnRecord was = commit(log, gid, branch());
        String note = "\u00fc\u00e7 deneme " + "x".repeat(TxnLog.MAX_NOTE);
        log.needAttention(gid, note);

        TxnStatus status = log.status(gid).orElseThrow();
        assertThat(status.needsAttention()).isTrue();
        assertThat(status.note()).isEqualTo(note.substring(0, TxnLog.MAX_NOTE));
        assertThat(log.unfinished(10)).containsExactly(status);
        String coordinator = join(log);
        assertThat(log.claim(coordinator, 10))
                .as("claims of a transaction that needs attention")
                .isEmpty();
        TxnRecord taken = log.retry(gid, coordinator).orElseThrow();
        assertThat(taken.epoch()).isEqualTo(was.epoch() + 1);
        assertThat(taken.coordinator()).isEqualTo(coordinator);
        assertThat(log.status(gid).orElseThrow().needsAttention()).isFalse();
        assertThat(log.retry(gid, coordinator))
                .as("retry of a transaction that needs no attention")
                .isEmpty();
        log.finish(List.of(gid));
        log.needAttention(gid, "late");
        assertThat(log.status(gid).orElseThrow().needsAttention()).isFalse();
    }

    @Test
    final void T68_onlyTransactionsOfTheSameKindAreClaimed() {
        TxnLog log = log();
        for (String kind : List.of("tcc", "two-phase")) {
            log.decide(proposal(log, gid + "-" + kind, Decision.COMMIT, branch()), TxnFacts.NONE.ofKind(kind));
        }

        assertThat(log.claim(join(log), "", any -> true, 10)).isEmpty();
        assertThat(log.claim(join(log), "two-phase", any -> true, 1))
                .extracting(TxnRecord::gid)
                .containsExactly(gid + "-two-phase");
        assertThat(log.find(gid + "-tcc").orElseThrow().epoch())
                .as("epoch of a transaction that was not claimed")
                .isEqualTo(1);
        assertThat(log.claim(join(log), "tcc", any -> false, 10))
                .extracting(TxnRecord::gid)
                .containsExactly(gid + "-tcc");
    }

    @Test
    final void T69_aTransactionWithoutAKindIsClaimedOnlyByACoordinatorThatAcceptsIt() {
        TxnLog log = log();
        commit(log, gid + "-1", branch("1", "stock"));
        awaitTick(log);
        commit(log, gid + "-2", branch("1", "order"));

        assertThat(log.claim(join(log), "tcc", any -> false, 1)).isEmpty();
        assertThat(log.claim(join(log), "tcc", found -> found.branches().equals(List.of(branch("1", "order"))), 1))
                .as("a transaction behind one that is not accepted")
                .extracting(TxnRecord::gid)
                .containsExactly(gid + "-2");
        assertThat(log.find(gid + "-1").orElseThrow().epoch())
                .as("epoch of a transaction that was not claimed")
                .isEqualTo(1);
    }
}
