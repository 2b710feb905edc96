package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.lock.LockJournal.Kind;
import io.coordkit.testkit.lock.LockJournal.Line;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockJournalTest {
    /** A reader can see a part of an append that crosses a page of the file. */
    @ParameterizedTest
    @ValueSource(strings = {"", "E", "ENTER 8", "ENTER 8 4"})
    void aLineThatIsStillBeingWritten_isLeftOut(String part, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("journal"), "LEAVE 7 42\n" + part);

        assertThat(new LockJournal(file).lines()).containsExactly(new Line(Kind.LEAVE, 7, 42));
    }
}
