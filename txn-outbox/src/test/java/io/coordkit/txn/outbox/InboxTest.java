package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Inbox;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** An inbox whose work ends its transaction, or whose calls do not fit each other. */
class InboxTest extends Deliveries {
    private final HikariDataSource pool = pool(Database.H2.create());
    private final Inbox inbox = open(SqlOutbox.builder(pool)).inbox("billing");

    /** H2 only accepts public classes. */
    public static final class Procedure {
        private Procedure() {}

        public static void commitAndFail(Connection connection) throws SQLException {
            connection.commit();
            throw new SQLException("half done");
        }
    }

    @Test
    void workThatFailsAfterItsProcedureHasCommitted_isNeitherRepeatedNorTakenForDone() {
        Database.run(pool, "CREATE ALIAS half FOR '" + Procedure.class.getName() + ".commitAndFail'");

        assertThatThrownBy(() -> inbox.once("m1", connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("CALL half()");
                    }
                }))
                .hasStackTraceContaining("half done");

        assertThatIllegalStateException()
                .isThrownBy(() -> inbox.once("m1", connection -> {}))
                .withMessageContaining("done in part");
        assertThatIllegalStateException()
                .as("inside the work for another id")
                .isThrownBy(() -> inbox.once("batch", connection -> inbox.once(connection, "m1", same -> {})))
                .withMessageContaining("done in part");
    }

    @Test
    void unseenRollbackDuringTheWork_failsTheCall_andKeepsTheResultOfTheDuplicateThatHasWon() throws SQLException {
        try (Connection callers = pool.getConnection()) {
            callers.setAutoCommit(false);

            assertThatThrownBy(() -> inbox.once(callers, "m1", Codec.text(), lent -> {
                        callers.rollback();
                        resultOfDuplicate("winner");
                        return "loser";
                    }))
                    .isInstanceOf(SQLTransactionRollbackException.class);
            callers.commit();
        }

        assertThat(resultOfDuplicate("late")).isEqualTo("winner");
    }

    @Test
    void failedStatementInTheCallersTransaction_freesTheId_evenIfTheCallerCommits() throws SQLException {
        try (Connection callers = pool.getConnection()) {
            callers.setAutoCommit(false);

            assertThatThrownBy(() -> inbox.once(callers, "m1", lent -> {
                        throw new SQLException("duplicate key", "23505");
                    }))
                    .hasMessage("duplicate key");
            callers.commit();
        }

        assertThat(resultOfDuplicate("second")).isEqualTo("second");
    }

    @Test
    void duplicateThatAsksForAResult_getsAdvice_ifTheFirstCallHadNone() throws SQLException {
        inbox.once("m1", connection -> {});

        assertThatIllegalStateException()
                .isThrownBy(() -> resultOfDuplicate("second"))
                .withMessageContaining("Use another receiver");
    }

    @Test
    void duplicateThatFails_stillExtendsTheRetention() throws SQLException {
        inbox.once("m1", connection -> {});
        long soon = System.currentTimeMillis() + 3_600_000;
        Database.run(pool, "UPDATE coordkit_inbox SET expires_ms = " + soon);

        assertThatIllegalStateException().isThrownBy(() -> inbox.once("m1", Codec.text(), connection -> "second"));

        assertThat(Database.run(pool, "SELECT expires_ms FROM coordkit_inbox")).isGreaterThan(soon);
    }

    private String resultOfDuplicate(String own) throws SQLException {
        try (Connection other = pool.getConnection()) {
            other.setAutoCommit(false);
            String result = inbox.once(other, "m1", Codec.text(), lent -> own);
            other.commit();
            return result;
        }
    }
}
