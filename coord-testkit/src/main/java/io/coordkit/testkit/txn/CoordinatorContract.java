package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Conformance;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that every transaction coordinator must pass. The rules are described in
 * {@code docs/contributors/contract.md}. To test a coordinator, extend this class. Each superclass tests the rules
 * about one subject. This class tests outcome queries by participants and actions by operators. Transaction logs and
 * participants have contracts of their own.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class CoordinatorContract extends RunOnceRules {
    @Test
    final void T57_aParticipantThatAsks_isToldTheDecisionAboutItsBranch() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        Queue<InquiryReply> early = new ConcurrentLinkedQueue<>();
        Queue<TxnOrigin> origins = new ConcurrentLinkedQueue<>();
        two.script(call -> {
            if (call.operation() == TRY) {
                origins.add(call.origin());
                InquiryReply reply = ask(tcc, gid, call.branch(), call.origin());
                // If the log is slow, the call is retried, and this answer may come after the decision.
                if (log.status(gid).isEmpty()) {
                    early.add(reply);
                }
            }
            return Optional.empty();
        });
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        assertThat(early).containsOnly(new InquiryReply.Undecided());
        TxnOrigin origin = origins.element();
        assertThat(ask(tcc, gid, "2", origin)).isInstanceOf(InquiryReply.Confirm.class);
        assertThat(ask(tcc, gid, "3", origin)).as("not enlisted").isInstanceOf(InquiryReply.Cancel.class);
        String gone = gid + "-gone";
        TxnOrigin dead = new TxnOrigin(origin.home(), "gone/1", 1, origin.deadline());
        assertThat(ask(tcc, gone, "1", dead)).isInstanceOf(InquiryReply.Cancel.class);
        assertThat(log.status(gone).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
    }

    @Test
    final void T82_anInquiryAboutOtherWorkWithTheSameId_isToldToCancel() throws Exception {
        Tcc tcc = coordinator(log());
        CompletableFuture<BranchCall> tried = new CompletableFuture<>();
        two.script(call -> {
            tried.complete(call);
            return Optional.empty();
        });
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        Inquiry inquiry = new Inquiry(gid, tried.get().branch(), tried.get().origin());
        String hash = tried.get().payload().sha256();

        assertThat(List.of(inquiry.about("two", hash), inquiry.about("two", ""), inquiry.about("", hash)))
                .map(same -> ask(tcc, same))
                .hasOnlyElementsOfType(InquiryReply.Confirm.class);
        assertThat(List.of(inquiry.about("one", hash), inquiry.about("two", "0".repeat(hash.length()))))
                .map(other -> ask(tcc, other))
                .hasOnlyElementsOfType(InquiryReply.Cancel.class);
    }

    private static InquiryReply ask(Tcc tcc, String id, String branch, TxnOrigin origin) {
        return ask(tcc, new Inquiry(id, branch, origin));
    }

    private static InquiryReply ask(Tcc tcc, Inquiry inquiry) {
        return tcc.inquiries().ask(inquiry).toCompletableFuture().join();
    }

    @Test
    final void T58_resolveAborts_outcomeOnlyReads() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        assertThat(tcc.outcome(gid)).isEmpty();
        two.script(call -> {
            if (call.operation() == TRY && call.gid().endsWith("-resolved")) {
                tcc.resolve(call.gid());
            }
            return Optional.empty();
        });
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        assertThat(tcc.resolve(gid).state().isCommit())
                .as("the decision stands")
                .isTrue();
        String resolved = gid + "-resolved";
        assertThat(tcc.begin(resolved).timeout(patience()).run(tx -> tx.enlist(TWO, PAYLOAD)))
                .isInstanceOf(Outcome.Aborted.class);
        assertThat(tcc.outcome(resolved).orElseThrow().state()).isEqualTo(TxnState.ABORTED);
        await("the branch that was tried is cancelled", () -> two.effects(resolved, CANCEL) == 1);
    }

    @Test
    final void T62_anOperatorContradictsNoDecision_andTheReasonIsKept() throws Exception {
        TxnLog log = log();
        two.script(call -> call.operation() == TRY ? Optional.empty() : ScriptedParticipant.noAnswer());
        Tcc tcc = coordinator(log);
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        assertThatThrownBy(() -> tcc.admin().force(gid, false, "ayse: away"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(gid);
        assertThat(log.status(gid).orElseThrow().state().isCommit()).isTrue();
        TxnStatus ended = tcc.admin().force(gid, true, "ayse: it was shut down");
        assertThat(ended.state()).isEqualTo(TxnState.COMMITTED);
        assertThat(ended.note()).contains("ayse: it was shut down");
        String undecided = gid + "-undecided";
        assertThatThrownBy(() -> tcc.admin().force(undecided, true, "ayse: please"))
                .isInstanceOf(IllegalStateException.class);
        assertThat(log.status(undecided)).isEmpty();
        assertThat(tcc.admin().force(undecided, false, "ayse: please").state()).isEqualTo(TxnState.ABORTED);
        assertThat(log.status(undecided).orElseThrow().reason()).contains("ayse: please");
    }
}
