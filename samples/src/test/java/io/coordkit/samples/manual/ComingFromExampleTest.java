package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.memory.MemoryLocks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/coming-from.md are the ones compiled here, and they do what they say. */
class ComingFromExampleTest {
    @Test
    void theExamplesShown_areTheOnesCompiledHere() throws Exception {
        List<String> shown = ShownCode.in(Path.of("../docs/guides/coming-from.md"));
        List<String> marks = List.of("both");
        assertThat(shown).hasSameSizeAs(marks);
        for (int i = 0; i < marks.size(); i++) {
            ShownCode.requireCompiled(shown.get(i), "ComingFromExample.java", marks.get(i));
        }
    }

    @Test
    void theExamples_run() throws Exception {
        List<String> done = new ArrayList<>();
        ReentrantLock oldLock = new ReentrantLock();
        try (LockClient locks = MemoryLocks.create().connect()) {
            ComingFromExample.both(oldLock, locks, done::add);
        }
        assertThat(oldLock.isLocked()).isFalse();
        assertThat(done).singleElement().asString().startsWith("holding both");
    }
}
