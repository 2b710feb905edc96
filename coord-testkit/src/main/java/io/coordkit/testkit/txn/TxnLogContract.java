package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that every transaction log must pass. The rules are described in {@code docs/contributors/contract.md}. To
 * test a log, extend this class and open logs on the store under test. At the beginning of a test, the store must have
 * no unfinished transactions. During the test, nothing else may use the store.
 *
 * <p>Each superclass tests the rules about one subject. This class tests lists, facts and deletion. Facts are
 * additional data about a decision, for example the cause of an abort.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class TxnLogContract extends LogClaimRules {
    private static final int MANY = 100;
    private static final String TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    @Test
    final void T6_unfinishedTransactionsAreListedOldestFirst() {
        TxnLog log = log();
        for (int i = 0; i < 4; i++) {
            if (i == 2) {
                abort(log, gid + "-" + i, "why", branch());
            } else {
                commit(log, gid + "-" + i, branch());
            }
            awaitTick(log);
        }
        log.finish(List.of(gid + "-1"));

        assertThat(log.unfinished(100))
                .extracting(TxnStatus::gid, TxnStatus::state, TxnStatus::reason)
                .containsExactly(
                        tuple(gid + "-0", TxnState.COMMITTING, ""),
                        tuple(gid + "-2", TxnState.ABORTING, "why"),
                        tuple(gid + "-3", TxnState.COMMITTING, ""));
        assertThat(log.unfinished(1)).extracting(TxnStatus::gid).containsExactly(gid + "-0");
        assertThatIllegalArgumentException().isThrownBy(() -> log.unfinished(0)).withMessageContaining("0");
    }

    @Test
    @InSurroundings
    final void T17_onlyFinishedTransactionsPastTheirDeadlineAreDeleted() {
        TxnLog log = log();
        Instant soon = log.now().plusMillis(1);
        // Several of each kind, so that each partition of a table has both kinds.
        List<String> finished = numbered("-finished-");
        List<String> unfinished = numbered("-unfinished-");
        for (int i = 0; i < finished.size(); i++) {
            for (String id : List.of(finished.get(i), unfinished.get(i))) {
                decided.add(id);
                log.decide(new TxnProposal(id, Decision.abort("why"), soon, "other/1", List.of(branch())));
            }
        }
        log.finish(finished);
        abort(log, gid + "-deadline-ahead", "why");
        awaitTick(log);
        awaitTick(log);

        log.purge(LONG, Integer.MAX_VALUE);
        assertThat(finished)
                .as("younger than the retention")
                .allMatch(id -> log.status(id).isPresent());
        assertThat(log.purge(Duration.ZERO, Integer.MAX_VALUE)).isPositive();
        assertThat(finished).as("deleted").allMatch(id -> log.status(id).isEmpty());
        assertThat(unfinished).as("kept").allMatch(id -> log.status(id).isPresent());
        assertThat(log.status(gid + "-deadline-ahead")).isPresent();
    }

    private List<String> numbered(String infix) {
        return IntStream.range(0, ROUNDS).mapToObj(i -> gid + infix + i).toList();
    }

    @Test
    final void T19_aTransactionEndedByHandIsFinished_andKeepsTheReason() {
        TxnLog log = log();
        commit(log, gid, branch());
        log.needAttention(gid, "silent");
        log.finishByHand(gid, "gerek\u00e7e");
        log.finishByHand(gid, "another");
        log.finishByHand(gid + "-unknown", "nothing there");

        TxnStatus status = log.status(gid).orElseThrow();
        assertThat(status.state()).isEqualTo(TxnState.COMMITTED);
        assertThat(status.note()).isEqualTo("gerek\u00e7e");
        assertThat(status.needsAttention()).isFalse();
        assertThat(log.status(gid + "-unknown")).isEmpty();
        TxnRecord old = commitPastItsDeadline(log);
        log.finishByHand(old.gid(), "why");
        TxnStatus kept = log.status(old.gid()).orElseThrow();
        awaitTick(log);
        log.purge(Duration.ZERO, Integer.MAX_VALUE);
        assertThat(log.status(old.gid()))
                .as("a commit about which a branch may still ask")
                .hasValue(kept);
    }

    /**
     * Commits a transaction, and waits until its deadline has passed. If the machine was too slow to commit before the
     * deadline, tries again with another transaction.
     */
    private TxnRecord commitPastItsDeadline(TxnLog log) {
        for (int run = 1; ; run++) {
            String id = gid + "-" + run;
            decided.add(id);
            Instant soon = log.now().plusMillis(200);
            TxnRecord record = log.decide(new TxnProposal(id, Decision.COMMIT, soon, "other/1", List.of(branch())));
            if (record.state().isCommit()) {
                while (!log.now().isAfter(soon)) {
                    awaitTick(log);
                }
                return record;
            }
        }
    }

    @Test
    final void T20_transactionsAreListedByStateAndAge() {
        TxnLog log = log();
        commit(log, gid + "-old", branch());
        awaitTick(log);
        commit(log, gid + "-done", branch());
        abort(log, gid + "-aborting", "why", branch());
        log.finish(List.of(gid + "-done"));

        assertThat(log.list(Set.of(TxnState.COMMITTING, TxnState.COMMITTED), Duration.ZERO, Integer.MAX_VALUE))
                .extracting(TxnStatus::gid)
                .containsSubsequence(gid + "-old", gid + "-done")
                .doesNotContain(gid + "-aborting");
        assertThat(log.list(Set.of(TxnState.values()), LONG, 10))
                .as("transactions that are 10 minutes old")
                .isEmpty();
        assertThat(log.list(Set.of(), Duration.ZERO, 10)).isEmpty();
    }

    @Test
    final void T67_factsAreKeptWithTheDecision() {
        TxnLog log = log();
        TxnFacts facts = new TxnFacts("tcc", AbortCode.REFUSED, "~" + "p".repeat(63), TRACEPARENT, "b".repeat(23));
        TxnProposal abort = proposal(log, gid, Decision.abort("sold out"), branch());
        log.decide(abort, facts);
        log.decide(abort, facts.ofKind("another"));
        log.decide(proposal(log, gid + "-commit", Decision.COMMIT, branch()), facts);
        commit(log, gid + "-without", branch());

        assertThat(log.facts(gid)).as("the facts of the first decision").hasValue(facts);
        assertThat(log.facts(gid + "-commit")).as("a commit has no abort code").hasValue(facts.committed());
        assertThat(log.facts(gid + "-without")).hasValue(TxnFacts.NONE);
        assertThat(log.facts(gid + "-unknown")).isEmpty();
        assertThat(log.claim(join(log), 10)).hasSize(3);
        log.finish(List.of(gid));
        assertThat(log.facts(gid)).as("after the transaction is finished").hasValue(facts);
    }

    @Test
    final void T67_theValueIsKeptWithTheFirstCommit() {
        TxnLog log = log();
        TxnFacts facts = TxnFacts.NONE.withValue("v".repeat(TxnFacts.MAX_VALUE));
        TxnProposal commit = proposal(log, gid, Decision.COMMIT, branch());
        log.decide(commit, facts);
        log.decide(commit, facts.withValue("another"));
        log.claim(join(log), 10);
        log.finish(List.of(gid));

        assertThat(log.facts(gid)).hasValue(facts);
    }

    @Test
    final void T67_anAbortByTheLogItselfHasItsCode() {
        TxnLog log = log();
        decided.add(gid);
        TxnFacts facts = TxnFacts.NONE.ofKind("tcc");
        TxnProposal late = new TxnProposal(gid, Decision.COMMIT, log.now(), "other/1", List.of(branch()));
        boolean committed = log.decide(late, facts).state().isCommit(); // rule T4 checks this
        log.resolve(new TxnProposal(gid + "-late", Decision.abort("asked"), log.now(), join(log), List.of()));
        log.resolve(new TxnProposal(
                gid + "-gone", Decision.abort("asked"), log.now().plus(LONG), "never/1", List.of()));

        assertThat(log.facts(gid)).hasValue(committed ? facts : facts.abortedBy(AbortCode.TIMED_OUT, ""));
        assertThat(codes(log, "-late")).allMatch(code -> code == AbortCode.TIMED_OUT);
        assertThat(codes(log, "-gone")).allMatch(code -> code == AbortCode.COORDINATOR_LOST);
    }

    /**
     * The abort code of the transaction whose gid ends with the given suffix; empty if the transaction is not in the
     * log.
     */
    private List<@Nullable AbortCode> codes(TxnLog log, String suffix) {
        List<@Nullable AbortCode> codes = new ArrayList<>();
        log.facts(gid + suffix).ifPresent(facts -> codes.add(facts.abortCode()));
        return codes;
    }

    @Test
    final void T70_aTooLargeDecisionIsAnnounced_andBecomesAnAbort() {
        TxnLog log = log();
        Payload largest = Payload.of(new byte[Payload.MAX_BYTES]);
        List<TxnBranch> branches = new ArrayList<>();
        while (log.tooLarge(branches).isEmpty()) {
            if (branches.size() == MANY) {
                Conformance.notPromised(getClass(), "a size limit", "T70");
                return;
            }
            branches.add(new TxnBranch("b" + branches.size(), "stock", largest));
        }
        TxnBranch[] all = branches.toArray(TxnBranch[]::new);

        TxnRecord standing = commit(log, gid, all);
        assertThat(standing.state().isCommit()).isFalse();
        assertThat(standing.branches()).isEmpty();
        assertThat(standing.reason()).isNotEmpty();
        assertThat(codes(log, "")).containsExactly(AbortCode.TOO_LARGE);
        assertThat(abort(log, gid, "again", all)).isEqualTo(standing);
        assertThat(commit(log, gid, branch())).isEqualTo(standing);
        assertThat(abort(log, gid + "-abort", "sold out", all).reason()).isEqualTo("sold out");
    }
}
