package io.coordkit.spanning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.OutcomeUnknownException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** What only MySQL and MariaDB have, or can show. */
abstract class MySqlFamilyContract extends SpanningContract {
    private int session(String name) {
        return Objects.requireNonNull(
                south.queryForObject("SHOW SESSION STATUS LIKE '" + name + "'", (row, _) -> row.getInt(2)));
    }

    /** A local transaction takes four: it switches auto-commit off and on. */
    @Test
    void oneDatabase_costsTheStatementsOfALocalTransaction() throws Exception {
        List<Integer> counts = new ArrayList<>();

        for (int i = 0; i < 3; i++) { // each takes the connection that was used last
            tx.required(() -> counts.add(session("Questions")));
        }

        assertThat(counts.get(2) - counts.get(1)).isEqualTo(4);
    }

    @Test
    void aTransaction_keepsTheLimitsOfItsPool_andABodyHasThoseOfCoordkit() throws Exception {
        Supplier<List<Integer>> limits = () -> List.of(
                Objects.requireNonNull(south.queryForObject("SELECT @@session.wait_timeout", Integer.class)),
                Objects.requireNonNull(south.execute(Connection::getNetworkTimeout)));
        int ofPool = limits.get().getFirst();
        int answerOfPool = limits.get().getLast();

        tx.required(() -> assertThat(limits.get()).containsExactly(ofPool, answerOfPool));
        inBody(newId(), () -> assertThat(limits.get().getFirst()).isEqualTo(60)).orElseThrow();
        tx.required(() -> assertThat(limits.get()).containsExactly(ofPool, answerOfPool));
    }

    @Test
    void oneDatabase_commitsWhileTheLogIsLocked() throws Exception {
        try (Connection dump = DriverManager.getConnection(databases.north())) {
            dump.createStatement().execute("LOCK TABLES coordkit_txn_log WRITE");

            tx.required(() -> payer().balance -= 10);
        }

        assertThat(databases.balances()).containsExactly(90, 100);
    }

    @Test
    void anUnknownOutcome_tellsNoListener_andEndsAlikeInBoth() throws Exception {
        TransactionTemplate transaction = new TransactionTemplate(beans.getBean(PlatformTransactionManager.class));
        transaction.setTimeout(5);
        try (Connection other = DriverManager.getConnection(databases.north())) {
            other.setAutoCommit(false);
            other.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);

            assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> unchecked(() -> {
                        transfer(10);
                        other.createStatement()
                                .execute("SELECT gid FROM coordkit_txn_log FOR UPDATE"); // blocks inserts
                    })))
                    .isInstanceOf(TransactionSystemException.class)
                    .hasCauseInstanceOf(OutcomeUnknownException.class);
        }

        assertThat(databases.numbers("SELECT balance FROM account FOR UPDATE"))
                .isIn(List.of(100, 100), List.of(90, 110));
        assertThat(bank.seen).isEmpty();
    }

    @Test
    void aStatementThatPassesTheTimeout_saysSo() {
        assertThatThrownBy(() -> tx.oneSecond(() -> south.queryForList("SELECT SLEEP(30)")))
                .isInstanceOf(QueryTimeoutException.class)
                .hasMessageContaining("has run out of time");
    }

    @Test
    void springsSequenceTable_issuesNoNumberTwice() {
        north.batchUpdate("CREATE TABLE invoice_seq (next_id INT NOT NULL)", "INSERT INTO invoice_seq VALUES (0)");
        var numbers = new MySQLMaxValueIncrementer(beans.getBean("north", DataSource.class), "invoice_seq", "next_id");
        numbers.setCacheSize(2);
        List<Integer> issued = new ArrayList<>();

        for (int i = 0; i < 4; i++) {
            inFailedTransaction(() -> issued.add(numbers.nextIntValue()));
        }

        assertThat(issued).containsExactly(1, 2, 3, 4);
    }
}
