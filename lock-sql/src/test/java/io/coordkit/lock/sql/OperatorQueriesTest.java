package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.TTL;
import static io.coordkit.lock.sql.Requests.grant;
import static io.coordkit.lock.sql.Requests.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.server.CoordkitServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the queries that the Javadoc of {@link SqlLocks} gives to operators. */
@CoordkitServers
@Tag("extended")
class OperatorQueriesTest {
    private static final Pattern QUERY = Pattern.compile("(?s)\n-- [^\n]+\n(SELECT .*?);");
    private static final Path JAVADOC = Path.of("src/main/java/io/coordkit/lock/sql/SqlLocks.java");
    private static final String NAME = "Z\u00fcrich/\ud83d\udd12";

    private record Shown(String name, LocalDateTime since, LocalDateTime expires) {}

    @Test
    void eachQuery_showsTheHeldLocksWithNamesAndTimes() throws Exception {
        List<String> queries = QUERY.matcher(Files.readString(JAVADOC).replace("\n * ", "\n"))
                .results()
                .map(query -> query.group(1))
                .toList();
        List<TestDatabase> databases = TestDatabase.ofEachKind("operator_queries");
        assertThat(queries).hasSameSizeAs(databases);
        for (int i = 0; i < queries.size(); i++) {
            try (LockBackend backend = databases.get(i).open();
                    Handle operator = databases.get(i).sql().open()) {
                grant(backend, "free");
                granted(backend, NAME);
                Shown lock = operator.select(queries.get(i))
                        .map((row, context) -> new Shown(
                                row.getString("name"),
                                row.getTimestamp("since").toLocalDateTime(),
                                row.getTimestamp("expires").toLocalDateTime()))
                        .one();
                LocalDateTime now = operator.select("SELECT CURRENT_TIMESTAMP")
                        .map((row, context) -> row.getTimestamp(1).toLocalDateTime())
                        .one();
                assertThat(lock.name()).isEqualTo(NAME);
                assertThat(lock.since()).isCloseTo(now, within(MAX_WAIT.toSeconds(), ChronoUnit.SECONDS));
                assertThat(Duration.between(lock.since(), lock.expires())).isCloseTo(TTL, Duration.ofMillis(10));
            }
        }
    }
}
