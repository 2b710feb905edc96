package io.coordkit.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that acknowledged commits of a database are durable, which means that they survive a crash. Code that relies
 * on durable commits calls this class when it starts.
 *
 * <p><b>H2</b> writes a commit to disk up to half a second after it was acknowledged, unless the URL contains
 * {@code WRITE_DELAY=0}. If H2's process is killed before that write, the commit is lost.
 *
 * <p><b>MySQL and MariaDB</b> keep acknowledged commits when the server process is killed, unless
 * {@code innodb_flush_log_at_trx_commit} is 0. If this setting is 1, they also keep the commits when the whole machine
 * fails.
 *
 * <p>If the server writes a binary log, commits survive a failure of the machine only if {@code sync_binlog} is 1 too.
 * InnoDB then does not force the last write of a commit to disk. After a crash, it recovers the commit from the binary
 * log, which must therefore be on disk. MariaDB has two exceptions:
 *
 * <ul>
 *   <li>If {@code innodb_flush_log_at_trx_commit} is 3, InnoDB also forces that last write to disk.
 *   <li>From MariaDB 12.3, the binary log can itself be stored in InnoDB.
 * </ul>
 *
 * <p>To keep commits after a failover, MySQL and MariaDB need semi-synchronous replication.
 *
 * <p><b>PostgreSQL</b> keeps acknowledged commits, unless {@code synchronous_commit} is {@code off}. To keep them also
 * when the whole machine fails, {@code fsync} and {@code full_page_writes} must be on. To keep them after a failover,
 * the primary must wait for a standby ({@code synchronous_standby_names}).
 *
 * <p>Sources: "Binary Log Group Commit and InnoDB Flushing Performance" in MariaDB's documentation, "Binary Logging
 * Options and Variables" in MySQL's, "Write Ahead Log" in PostgreSQL's.
 */
public final class CommitDurability {
    private static final Logger log = LoggerFactory.getLogger(CommitDurability.class);

    private CommitDurability() {}

    /**
     * Checks that auto-commit is on and that acknowledged commits are durable. Settings of a server that
     * may lose commits when its machine fails only cause a warning in the log.
     *
     * @throws ConfigurationException if H2 lacks {@code WRITE_DELAY=0} in its URL, if {@code synchronous_commit} is off
     *     on PostgreSQL, or if auto-commit is off. Without auto-commit, the connection pool would roll back
     *     acknowledged writes. Also if {@code innodb_flush_log_at_trx_commit} is 0, unless the system property
     *     {@code coordkit.require-durable} is {@code false}
     */
    public static void require(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new ConfigurationException("The data source returns connections without auto-commit, so acknowledged"
                    + " writes would be rolled back when a connection returns to the pool. Use a data source with"
                    + " auto-commit that does not take part in a surrounding transaction");
        }
        Statements sql = Statements.on(connection);
        List<CommitRisk> risks = sql.dialect()
                .checkDurability(sql, JdbcUrl.place(connection.getMetaData().getURL()));
        if (CommitRisk.isRejectedByDefault()) {
            CommitRisk.reject(risks, false);
        }
        CommitRisk.warn(risks, log::warn);
    }
}
