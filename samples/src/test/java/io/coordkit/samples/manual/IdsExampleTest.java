package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdRange;
import io.coordkit.id.snowflake.SnowflakeOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/ids.md are the ones compiled here, and they do what they say. */
class IdsExampleTest {
    private final List<Object> done = new ArrayList<>();

    @Test
    void theExamplesShown_areTheOnesCompiledHere() throws Exception {
        List<String> shown = ShownCode.in(Path.of("../docs/guides/ids.md"));
        List<String> marks = List.of("segment", "snowflake", "text");
        assertThat(shown).as("the starters test the three for entities").hasSize(marks.size() + 3);
        for (int i = 0; i < marks.size(); i++) {
            ShownCode.requireCompiled(shown.get(i), "IdsExample.java", marks.get(i));
        }
    }

    @Test
    void theExamples_run() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:ids-example-" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        IdsExample.segment(database, done::add);
        assertThat(done).containsExactly(1L, 101L);
        done.clear();

        IdsExample.snowflake(database, SnowflakeOptions.DEFAULTS.withWindow(Duration.ofSeconds(2)), done::add);
        long event = (Long) done.get(0);
        assertThat((IdRange) done.get(1))
                .satisfies(sameHour -> assertThat(event).isBetween(sameHour.from(), sameHour.to() - 1));
        done.clear();

        IdsExample.text(4711, done::add);
        assertThat(done.get(0).toString()).startsWith("ord_");
        assertThat(done.get(1)).isEqualTo(4711L);
    }
}
