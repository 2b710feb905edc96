package io.coordkit.txn.twophase.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.internal.FailureText;
import java.sql.SQLException;
import java.time.Instant;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;

class XaErrorsTest {
    private static String afterCommit(SQLException cause) {
        XAException failure = new XAException("The commit failed");
        failure.initCause(cause);
        BranchXid xid = BranchXid.of("order-17", "2", Instant.EPOCH, 0, 1, "home", "first/35");
        return FailureText.of(XaErrors.unanswered("books", "commit", xid, failure));
    }

    @Test
    void failedCommit_beginsWithTheCause_andIsUnansweredOnlyIfTheConnectionIsLost() {
        assertThat(afterCommit(new SQLException("permission denied", "42501"))).isEqualTo("permission denied");
        assertThat(afterCommit(new SQLException("broken pipe", "08006")))
                .startsWith("broken pipe")
                .contains("Database 'books' did not answer the commit");
    }
}
