package io.coordkit.txn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.TxnDetails.Branch;
import java.util.List;
import org.junit.jupiter.api.Test;

class StuckNoteTest {
    /** Released tools read this text. */
    @Test
    void note_keepsItsReleasedForm_andIsReadBack() {
        List<Branch> open = List.of(
                new Branch("1", "stock", false, 9, "ERROR: no space (on disk): left"),
                new Branch("2", "bank", false, 1, "HEURISTIC: lost"),
                new Branch("3", "mail", false, 1, "no participant 'mail' is registered here"),
                new Branch("4", "post", false, 0, ""));

        String note = StuckNote.of(open);

        assertThat(note)
                .isEqualTo("branch 1 (stock): 9 attempts, last error: ERROR: no space (on disk): left;"
                        + " branch 2 (bank): 1 attempts, last HEURISTIC: lost;"
                        + " branch 3 (mail): 1 attempts, last no participant 'mail' is registered here;"
                        + " branch 4 (post): 0 attempts, last ");
        assertThat(StuckNote.branches(note)).isEqualTo(open);
        assertThat(StuckNote.lastError(note, "2")).contains("HEURISTIC: lost");
        assertThat(StuckNote.lastError(note, "4")).isEmpty();
        assertThat(StuckNote.lastError(note, "5")).isEmpty();
    }

    @Test
    void releasedNote_losesWhatSurroundsTheCause() {
        String note = "branch 1 (stock): 4 attempts, last no answer: gid=a branch=1 op=CONFIRM attempt=4 failed at"
                + " attempt 1: org.jdbi.v3.core.statement.UnableToExecuteStatementException:"
                + " org.postgresql.util.PSQLException: ERROR: too few [statement:\"UPDATE stock\", arguments:{}];"
                + " branch 2 (bank): 4 attempts, last no answer: timed out";

        assertThat(StuckNote.lastError(note, "1")).contains("ERROR: too few");
        assertThat(StuckNote.lastError(note, "2")).contains("timed out");
    }

    @Test
    void longErrorOrOneThatLooksLikeABranch_hidesNoBranch_andAddsNone() {
        String note = StuckNote.of(List.of(
                new Branch("1", "stock", false, 9, "a; branch 7 (x): 1 attempts, last " + "b".repeat(5_000)),
                new Branch("2", "mail", true, 1, "done"),
                new Branch("3", "bank", false, 9, "closed")));

        assertThat(StuckNote.branches(note)).extracting(Branch::id).containsExactly("1", "3");
        assertThat(StuckNote.branches("ended by hand; branch 1 (stock): 9 attempts, last x"))
                .isEmpty();
    }
}
