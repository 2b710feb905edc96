package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Handles XA on H2 2.x. Any connection can commit or roll back a prepared branch at any time. H2 rolls back a prepared
 * branch when the connection that prepared it is closed. If the process dies, the branch stays prepared.
 *
 * <p>For a branch that does not exist, H2's XA resource reports a successful rollback. So branches of other connections
 * are committed and rolled back by SQL statements, which report a missing branch.
 */
final class H2Xa implements XaDialect {
    private static final int NOT_FOUND = 90129;
    private static final String PREFIX = "XID|" + BranchXid.FORMAT + "|";
    private static final SessionChanges SESSION_CHANGES = new SessionChanges(
            DatabaseKind.H2, Pattern.compile("^(SET|USE|DECLARE|CREATE .*TEMPORARY)\\b|:=|\\bSET ?\\( ?@"), "@");

    private final AtomicLong connections = new AtomicLong();

    @Override
    public void check(Statements sql, String resource) throws SQLException {
        XaSuitability.requireOfH2(sql, resource);
    }

    @Override
    public Optional<String> schemaName(Statements sql) {
        return Optional.empty();
    }

    @Override
    public String randomOrder() {
        return "RAND()";
    }

    @Override
    public XaGuard guard(OpenDatabase database, TableState table) {
        return new XaGuard(database, table);
    }

    @Override
    public boolean startShowsLoss() {
        return false;
    }

    @Override
    public PooledXa open(XaSession session, CoordinatorOptions options) {
        // H2 has no numbers for connections that recovery could use, so those of this process are counted.
        return new PooledXa(
                this,
                session,
                session.xa(),
                session.connection(),
                connections.incrementAndGet(),
                "",
                "",
                null,
                false,
                DecidingCommit.NEVER,
                null,
                null,
                null,
                new SessionLevel(session.connection()));
    }

    /** False, because closing a connection waits until its statement has ended. */
    @Override
    public boolean runsOnAfterClose() {
        return false;
    }

    @Override
    public boolean endConnection(Statements sql, PooledXa other) {
        return false;
    }

    /** H2 has no read-only transactions, so it accepts writes in every branch. */
    @Override
    public void start(PooledXa connection, BranchXid xid, BranchMode mode, Duration timeLeft)
            throws XAException, SQLException {
        connection.level().beforeBranch(mode);
        connection.xa().start(xid, XAResource.TMNOFLAGS);
    }

    @Override
    public boolean changesSession(String sql) {
        return SESSION_CHANGES.areIn(sql);
    }

    /** A session of H2 cannot change its role. */
    @Override
    public void restoreRole(PooledXa connection, boolean sessionChanged) {}

    @Override
    public void reset(PooledXa connection, BranchMode mode) throws SQLException {
        connection.level().afterBranch(mode);
    }

    /**
     * Whether the branch has changed or locked rows. H2 treats the locks of {@code SELECT ... FOR UPDATE} as changes.
     */
    @Override
    public boolean hasChanged(Statements sql) throws SQLException {
        return sql.one(row -> row.getBoolean(1), "SELECT TRANSACTION_ID() IS NOT NULL");
    }

    /** A branch and its name in H2. The name is {@code XID|format|qualifier|gid}, with the last two parts in Base64. */
    private record Named(String name, BranchXid xid) {
        static Optional<Named> parse(String name) {
            String[] parts = name.split("\\|", -1);
            if (parts.length != 4 || !(parts[0] + '|' + parts[1] + '|').equals(PREFIX)) {
                return Optional.empty();
            }
            return BranchXid.parse(decoded(parts[3]), decoded(parts[2])).map(xid -> new Named(name, xid));
        }

        private static String decoded(String base64) {
            return new String(Base64.getUrlDecoder().decode(base64), StandardCharsets.US_ASCII);
        }
    }

    private static Stream<Named> named(Statements sql) throws SQLException {
        String query = "SELECT TRANSACTION_NAME FROM INFORMATION_SCHEMA.IN_DOUBT WHERE TRANSACTION_STATE = 'IN_DOUBT'";
        return sql.list(row -> Named.parse(row.getString(1)), query).stream().flatMap(Optional::stream);
    }

    @Override
    public List<BranchXid> inDoubt(XaSession session) throws SQLException {
        return named(session).map(Named::xid).toList();
    }

    @Override
    public boolean end(XaSession session, BranchXid xid, boolean commit) throws SQLException {
        Optional<Named> known =
                named(session).filter(each -> each.xid().equals(xid)).findFirst();
        if (known.isEmpty()) {
            return false;
        }
        try {
            session.execute((commit ? "COMMIT" : "ROLLBACK") + " TRANSACTION \""
                    + known.get().name() + '"');
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public boolean hadNothingToCommit(XAException answer) {
        return false;
    }

    @Override
    public boolean endHolder(Statements sql, BranchXid xid) {
        return false;
    }

    @Override
    public boolean preparedOutlivesConnection() {
        return false;
    }
}
