package io.coordkit.txn.core;

import static io.coordkit.txn.core.LocalWorkContract.execute;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.testkit.server.Servers;
import java.io.StringReader;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.copy.PGCopyOutputStream;
import org.postgresql.core.BaseConnection;

/** The interfaces of PostgreSQL's driver on a borrowed connection. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
class PostgreSqlCopyTest {
    private static final String COPY_IN = "COPY items FROM STDIN";

    private final String url = Servers.shared().postgreSql().createDatabase("copy");
    private final Connection session = DriverManager.getConnection(url);
    private final CommitBlocker blocker = new CommitBlocker(session, "copy", inDoubt -> {});
    private final RestrictedConnection lent = new RestrictedConnection(session, blocker);
    private final PGConnection driver = lent.connection().unwrap(PGConnection.class);

    PostgreSqlCopyTest() throws SQLException {
        execute(session, "DROP TABLE IF EXISTS items; CREATE TABLE items (id INT)");
        session.setAutoCommit(false);
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
    }

    private List<Integer> committed() {
        return Jdbi.create(url)
                .withHandle(db -> db.select("SELECT id FROM items ORDER BY id")
                        .mapTo(Integer.class)
                        .list());
    }

    @Test
    void copy_isPartOfTheTransaction() throws Exception {
        driver.getCopyAPI().copyIn(COPY_IN, new StringReader("1\n"));
        new CopyManager(lent.connection().unwrap(BaseConnection.class)).copyIn(COPY_IN, new StringReader("2\n"));
        try (PGCopyOutputStream rows = new PGCopyOutputStream(driver, COPY_IN)) {
            rows.write("3\n".getBytes(UTF_8));
        }
        StringWriter out = new StringWriter();
        driver.getCopyAPI().copyOut("COPY items TO STDOUT", out);
        assertThat(out).hasToString("1\n2\n3\n");
        lent.takeBack();
        blocker.requireCommittable();
        assertThat(committed()).isEmpty();
        session.commit();
        assertThat(committed()).containsExactly(1, 2, 3);
    }

    @Test
    void interfacesOfTheDriver_cannotCommit() throws Exception {
        execute(lent.connection(), "INSERT INTO items VALUES (1)");
        BaseConnection base = lent.connection().unwrap(BaseConnection.class);
        assertThatThrownBy(() -> driver.getCopyAPI().copyIn("COMMIT; " + COPY_IN))
                .isInstanceOf(SQLFeatureNotSupportedException.class);
        assertThatThrownBy(base::commit).isInstanceOf(SQLFeatureNotSupportedException.class);
        assertThatThrownBy(() -> execute(base, "COMMIT")).isInstanceOf(SQLFeatureNotSupportedException.class);
        assertThatThrownBy(() -> base.execSQLUpdate("COMMIT")).isInstanceOf(SQLFeatureNotSupportedException.class);
        assertThatThrownBy(() -> base.getQueryExecutor().close()).hasMessageContaining("not allowed");
        assertThat(committed()).isEmpty();
    }

    @Test
    void unfinishedInput_failsTheTransaction_andNothingWorksAfterwards() throws Exception {
        CopyManager copies = driver.getCopyAPI();
        CopyIn open = copies.copyIn(COPY_IN);
        open.writeToCopy("1\n".getBytes(UTF_8), 0, 2);
        lent.takeBack();
        assertThatThrownBy(blocker::requireCommittable).isInstanceOf(SQLTransactionRollbackException.class);
        session.rollback();
        assertThat(open.isActive()).isFalse();
        assertThatThrownBy(open::endCopy).hasMessageContaining("is unavailable");
        assertThatThrownBy(() -> copies.copyIn(COPY_IN)).hasMessageContaining("is unavailable");
        assertThatThrownBy(driver::getCopyAPI).hasMessageContaining("is unavailable");
        assertThatThrownBy(driver::getBackendPID).hasMessageContaining("is unavailable");
    }

    @Test
    void unreadOutput_leavesTheConnectionUsable() throws Exception {
        execute(lent.connection(), "INSERT INTO items VALUES (1), (2)");
        assertThat(driver.getCopyAPI().copyOut("COPY items TO STDOUT").readFromCopy())
                .isNotNull();
        lent.takeBack();
        blocker.requireCommittable();
        session.commit();
        assertThat(committed()).containsExactly(1, 2);
    }

    @Test
    void failedCopyThatTheWorkIgnores_isNotTakenForCommitted() {
        assertThatThrownBy(() -> driver.getCopyAPI().copyIn(COPY_IN, new StringReader("one\n")))
                .isInstanceOf(SQLException.class);
        lent.takeBack();
        assertThatThrownBy(blocker::requireCommittable).hasMessageContaining("invalid input syntax");
    }
}
