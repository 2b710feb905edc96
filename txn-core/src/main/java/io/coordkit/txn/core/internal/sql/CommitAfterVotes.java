package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to write a commit without local work, whose last branches vote under the lock on the log's table. */
public final class CommitAfterVotes {
    private static final Logger log = LoggerFactory.getLogger(CommitAfterVotes.class);

    private final SqlLogAccess tables;
    private final LastVotes votes;
    private boolean isInserted;

    public CommitAfterVotes(SqlLogAccess tables, LastVotes votes) {
        this.tables = tables;
        this.votes = votes;
    }

    /**
     * Returns false if nothing is stored, and the ordinary write must follow: for example, the gid is decided.
     *
     * @param maxSilence after this time without a statement, the server frees the locks of a frozen coordinator
     * @throws TxnException if a branch has voted no, if the table has stayed locked, or if the result is unknown
     */
    public boolean write(TxnRecord commit, TxnFacts facts, Duration maxSilence) {
        LogTable table = tables.table();
        try {
            return tables.database()
                    .once(session -> session.inTransaction(table.dialect().limitSilence(maxSilence), () -> {
                        isInserted = table.insertAfterVotes(session, commit, facts, votes);
                        return isInserted;
                    }));
        } catch (SQLException e) {
            if (isInserted && !LogDatabase.hasStoredNothing(e)) {
                throw new TxnException(
                        "The transaction log did not answer the request: commit of '" + commit.gid() + "'. Cause: "
                                + SqlFailureKind.reason(e),
                        e);
            }
            if (SqlFailureKind.cause(e).orElse(null) instanceof NoConnectionException) {
                throw votes.logIsLocked(e);
            }
            log.debug("Transaction {}: its commit was not written under the lock on the log", commit.gid(), e);
            return false;
        }
    }
}
