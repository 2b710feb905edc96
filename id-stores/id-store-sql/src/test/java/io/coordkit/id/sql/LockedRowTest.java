package io.coordkit.id.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Another program has locked or inserted the row of a tag, and does not end its transaction. */
class LockedRowTest {
    private static final Duration FIVE_TIMES_THE_LIMIT = Duration.ofSeconds(15);

    /** What the other program does with the row of the tag {@code order}. */
    private enum Other {
        LOCKS_ROW(SqlRangeTable.ID_GENERATOR, "UPDATE id_generator SET step = step"),
        INSERTS_ROW(
                SqlRangeTable.ID_GENERATOR,
                "INSERT INTO id_generator (biz_type, max_id, step, version) VALUES ('order', 0, 10, 0)"),
        INSERTS_TICKETS(SqlRangeTable.AUTO_INCREMENT, "INSERT INTO id_ticket_tag (tag, step) VALUES ('order', 10)");

        private final SqlRangeTable table;
        private final String statement;

        Other(SqlRangeTable table, String statement) {
            this.table = table;
            this.statement = statement;
        }
    }

    /** Waits in all cases at the same time, so that the test takes no longer than one of them. */
    @Test
    void lockedRow_endsTheCall_andIsNamed() {
        List<CompletableFuture<IdRange>> calls = Stream.<SqlServer>of(
                        Servers.shared().mariaDb(), Servers.shared().postgreSql())
                .flatMap(server -> Stream.of(Other.values())
                        .map(other ->
                                allocateDuring(other, new UrlDataSource(server.createDatabase("other_" + other)))))
                .toList();

        assertThat(calls)
                .allSatisfy(call -> assertThat(call)
                        .failsWithin(FIVE_TIMES_THE_LIMIT)
                        .withThrowableOfType(ExecutionException.class)
                        .havingCause()
                        .isInstanceOf(IdUnavailableException.class)
                        .withMessageMatching("(?s).*'order'.*locked.* (id_generator|id_ticket_tag) .*transaction.*"));
    }

    private static CompletableFuture<IdRange> allocateDuring(Other other, UrlDataSource database) {
        RangeAllocator allocator = SqlRangeAllocator.using(database, SqlRangeOptions.DEFAULTS.withTable(other.table));
        if (other == Other.LOCKS_ROW) {
            allocator.allocate("order");
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Connection connection = database.getConnection();
                            Statement statement = connection.createStatement()) {
                        connection.setAutoCommit(false);
                        statement.executeUpdate(other.statement);
                        return allocator.allocate("order");
                    } catch (SQLException e) {
                        throw new AssertionError(e);
                    }
                },
                task -> new Thread(task, "allocate").start());
    }
}
