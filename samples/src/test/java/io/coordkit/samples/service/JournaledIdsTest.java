package io.coordkit.samples.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.id.IdGenerator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class JournaledIdsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong last = new AtomicLong();

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void journalHasEachIdBeforeItIsUsed_andOneCommitHasManyUnderLoad() {
        try (HikariDataSource database = new H2Database(directory.resolve("ids")).open()) {
            JournaledIds ids = ids(database);
            Jdbi jdbi = Jdbi.create(database);
            List<Long> used = new ArrayList<>();
            List<Integer> sizes = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                LongStream.of(ids.next(1 + i % 3)).forEach(used::add);
                List<Long> recorded = recorded(jdbi);
                assertThat(recorded).containsAll(used);
                sizes.add(recorded.size());
            }
            assertThat(used).doesNotHaveDuplicates().isSorted();
            assertThat(sizes.stream().distinct()).hasSizeLessThan(20);
        }
    }

    @Test
    void idsAreIssuedWhenTheyAreNeeded_whileFewAreNeeded() {
        try (HikariDataSource database = new H2Database(directory.resolve("ids")).open()) {
            JournaledIds ids = ids(database);
            for (long expected = 1; expected <= 5; expected++) {
                nanos.addAndGet(2_000_000_000L);
                assertThat(ids.next(1)).containsExactly(expected);
            }
            assertThat(recorded(Jdbi.create(database))).containsExactly(1L, 2L, 3L, 4L, 5L);
        }
    }

    private JournaledIds ids(HikariDataSource database) {
        return new JournaledIds(() -> new Counter(last), IdJournal.in(database), nanos::get);
    }

    private record Counter(AtomicLong last) implements IdGenerator {
        @Override
        public String tag() {
            return "order";
        }

        @Override
        public long next() {
            return last.incrementAndGet();
        }

        @Override
        public void close() {}
    }

    private static List<Long> recorded(Jdbi jdbi) {
        return jdbi.withHandle(handle -> handle.createQuery("SELECT id FROM id_journal ORDER BY id")
                .mapTo(Long.class)
                .list());
    }
}
