package io.coordkit.jdbc.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.internal.sql.Statements;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests count parses by the memory that they allocate, which for a long text is far more than a row needs. */
class UserSqlTest {
    private static final String INSERT = "INSERT INTO t VALUES (1)" + ", (1)".repeat(2_000);
    private static final int ROWS = 100;

    private final Connection session = DriverManager.getConnection("jdbc:h2:mem:");
    private final CommitBlocker blocker = new CommitBlocker(session, "step", inDoubt -> {});
    private final Connection lent = new RestrictedConnection(session, blocker).connection();

    UserSqlTest() throws SQLException {
        Statements.on(session).execute("CREATE TABLE t (n INT)");
        blocker.countWrites();
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/* import */ "})
    void preparedStatement_isNotParsedForEachRow(String comment) throws SQLException {
        try (PreparedStatement insert = lent.prepareStatement(comment + INSERT)) {
            assertNoRowIsParsed(insert::addBatch);
        }
    }

    @Test
    void plainWrite_isNotParsed() throws SQLException {
        try (Statement batch = lent.createStatement()) {
            assertNoRowIsParsed(() -> batch.addBatch(INSERT));
        }
    }

    private void assertNoRowIsParsed(CommitBlocker.Check addRow) throws SQLException {
        Dialect dialect = Statements.on(session).dialect();
        long ofOneParse = allocatedBy(1, () -> SqlText.read(INSERT, dialect.syntax()));
        addRow.run();

        assertThat(allocatedBy(ROWS, addRow)).isLessThan(ofOneParse * ROWS / 10);
        assertThat(blocker.countWrites()).isEqualTo(1 + ROWS);
    }

    private static long allocatedBy(int times, CommitBlocker.Check work) throws SQLException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < times; i++) {
            work.run();
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select * from t for update                             | NONE
            /* UPDATE */ SELECT 1;                                 | NONE
            WITH a AS (SELECT 1) SELECT * FROM a                   | NONE
            delete from t                                          | IF_ROWS_ARE_REPORTED
            /* stock */ UPDATE t SET n = 1                         | IF_ROWS_ARE_REPORTED
            insert into t values (1)                               | IF_SUCCESSFUL
            WITH a AS (DELETE FROM t RETURNING n) SELECT * FROM a  | IF_SUCCESSFUL
            SELECT 1; DELETE FROM t                                | EVEN_IF_FAILED
            CALL restock()                                         | EVEN_IF_FAILED
            """)
    void change_isKnownFromTheText(String sql, UserSql.Change expected) throws SQLException {
        assertThat(blocker.inspect(sql).change(Statements.on(session))).isEqualTo(expected);
    }
}
