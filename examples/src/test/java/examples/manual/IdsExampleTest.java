package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/guides/ids.md. */
class IdsExampleTest {
    @Test
    void theExamples_run() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:ids-example-" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        try (Coordkit kit = Coordkit.on(database).open()) {
            assertThat(IdsExample.next(kit)).isEqualTo(1);
            assertThat(kit.ids("order").next()).isEqualTo(102);
        }
        assertThat(IdsExample.text(4711)).isEqualTo(4711);
    }
}
