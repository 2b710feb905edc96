package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.core.internal.PermanentEntry;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void businessCode_isInTheAbortCodeAndInTheReason() {
        TxnFacts facts = TxnFacts.ofStored("tcc", ":sold-out", "stock", "");
        assertThat(facts.abortCause().orElseThrow().businessCode()).isEqualTo("sold-out");
        assertThat(facts.storedAbortCode()).isEqualTo(":sold-out");
        assertThat(new BranchReply.Refused(BranchReply.Code.UNSUPPORTED, "No\u001fsold-out").businessCode())
                .isEqualTo("sold-out");
    }

    @Test
    void markOfTheLog_followsTheCoordinator() {
        CoordinatorId id = new CoordinatorId("shop", 12, "ab3");
        assertThat(id).hasToString("shop/12#ab3");
        assertThat(CoordinatorId.parse("shop/12#ab3")).contains(id);
    }

    @Test
    void causes_areWordsInNotesGidsAndRefusals() {
        assertThat(StuckNote.part(new TxnDetails.Branch("2", "stock", false, 9, "HEURISTIC: lost")))
                .isEqualTo("branch 2 (stock): 9 attempts, last HEURISTIC: lost");
        assertThat(StuckNote.STOPPED_BRANCH).isEqualTo("needs attention: ");
        assertThat(StuckNote.ENDED_BY_HAND).isEqualTo("ended by hand: ");
        assertThat(StuckNote.UNREGISTERED).isEqualTo("no participant '");
        assertThat(ConflictRefusals.reason("shop"))
                .isEqualTo("database 'shop' rolled back its changes because of a conflict with another transaction");
        assertThat(StuckTransactions.REPORT).isEqualTo("coordkit:diverged:");
        assertThat(ParticipantEntry.FORBIDDEN).isEqualTo("its code did something forbidden: ");
    }

    /** The console chooses its advice by the code and the colon in a stored note. */
    @Test
    void refusedDecision_isNotedWithItsCodeAndAColon() {
        assertThat(AnswerText.line(new BranchReply.Refused(BranchReply.Code.HEURISTIC, "lost"), null))
                .isEqualTo("HEURISTIC: lost");
        assertThat(AnswerText.line(new BranchReply.Refused(BranchReply.Code.WRONG_STATE, "cancelled"), null))
                .isEqualTo("WRONG_STATE: cancelled");
    }

    @Test
    void identityAndOwnerOfALog_areTheLastWordsOfAborts(@TempDir Path folder) {
        assertThat(TxnEntry.IDENTITY).isEqualTo("coordkit:log-identity");
        try (TxnLog log = FileTxnLog.open(folder)) {
            PermanentEntry entry = new PermanentEntry(TxnEntry.OWNER, "belongs to");
            entry.write(log, "shop", "owner/1");

            assertThat(log.status("coordkit:log-owner").orElseThrow().reason()).isEqualTo("belongs to shop");
            assertThat(entry.read(log)).contains("shop");
        }
    }
}
