package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void stopsAndNotes_areInTheStateAndTheTime() {
        assertThat(Stream.of(State.TRIED, State.CONFIRMED, State.CANCELLED).map(state -> state.stopped().code))
                .containsExactly(4, 5, 6);
        assertThat(TccGuardRow.OPEN_WITH_NOTES).isEqualTo(7);
        assertThat(NotesTable.STOPPED).endsWith("updated_ms = 9223372036854775807");
    }

    @Test
    void notes_areLinesWithNames() {
        String stored = """
                stop DEATHS
                decision 3
                revision 4
                settlements 1
                generation 2
                failures 5
                error no answer
                unchecked true
                runner first
                history 2026-01-01T00:00:00Z stopped by ada: test""";
        BranchNotes notes = BranchNotes.read(stored.getBytes(StandardCharsets.UTF_8));

        assertThat(List.of(notes.settlements, notes.generation, notes.revision, notes.failures))
                .containsExactly(1, 2, 4, 5);
        assertThat(notes.toBytes()).asString(StandardCharsets.UTF_8).isEqualTo(stored);
        assertThat(Stream.of(BranchNotes.Stop.values()).map(Enum::name))
                .contains("DOUBT", "OPERATOR", "DEATHS", "LATE_SUCCESS", "UNUSABLE_RESULT");
    }
}
