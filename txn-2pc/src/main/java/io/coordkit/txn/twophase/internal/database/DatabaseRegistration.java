package io.coordkit.txn.twophase.internal.database;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.jdbc.internal.xa.XaConnector;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a database for two-phase commits. Checks whether the database can keep the promises of two-phase commit,
 * and stores its registered name in the database itself. If the database does not answer at first, it can be registered
 * later. Thread-safe.
 */
final class DatabaseRegistration {
    private static final Logger log = LoggerFactory.getLogger(DatabaseRegistration.class);

    private final XaDatabase database;
    private final String user;
    private final Optional<String> schema;
    private final XaConnector connector;
    private final PartContext part;
    private volatile @Nullable Facts facts;
    /** Why the last attempt to register the database has failed. */
    private volatile @Nullable RuntimeException refused;

    /**
     * What is known about a registered database.
     *
     * @param owner marks the branches of our coordinators or participants in this database, see
     *     {@link ResourceName#owner}
     * @param isNew true if this start has stored the database's name; false if an earlier start has
     */
    private record Facts(
            XaDialect server,
            TableCatalog tables,
            ResourceName name,
            MarkerRow marker,
            String owner,
            boolean isNew,
            boolean isSerializable) {}

    /**
     * @param user the group that uses the same name for the database: all coordinators on one transaction log, or all
     *     participants
     * @param schema the setting for the schema of Coordkit's tables
     */
    DatabaseRegistration(
            XaDatabase database, String user, Optional<String> schema, XaConnector connector, PartContext context) {
        this.schema = schema;
        this.connector = connector;
        this.database = database;
        this.user = user;
        this.part = context.orNamed("two-phase").below("databases." + database.name());
    }

    /**
     * Registers the database, unless it is already registered.
     *
     * @throws ConfigurationException if the database cannot keep the promises of two-phase commit
     * @throws BackendUnreachableException if the database does not answer
     */
    void complete() {
        if (facts == null) {
            try {
                facts = register();
            } catch (RuntimeException e) {
                refused = e;
                throw e;
            }
        }
    }

    boolean isComplete() {
        return facts != null;
    }

    /** @throws TxnException if the database is not registered yet */
    void requireComplete() {
        Facts _ = facts();
    }

    /** @throws TxnException if the database is not registered yet */
    XaDialect server() {
        return facts().server();
    }

    /** Whether the data source's isolation level is SERIALIZABLE. Even the plain queries of a branch then lock rows. */
    boolean isSerializable() {
        return facts().isSerializable();
    }

    /** Returns one of Coordkit's tables, in the schema that was fixed at the registration. Creates and checks it. */
    TableState table(Statements sql, String name) throws SQLException {
        return table(facts().tables(), sql, name);
    }

    private TableState table(TableCatalog tables, Statements sql, String name) throws SQLException {
        TableState table = tables.open(sql, name, XaDatabase.class); // the scripts are in its package
        part.usesTables(String.valueOf(sql.connection().getMetaData().getURL()), tables.names());
        return table;
    }

    /**
     * Waits until a failover cannot undo what this process has seen in the database. A prepare or commit that was
     * cancelled can be seen before the standby has it. So its effect alone does not confirm it.
     *
     * @return true
     */
    boolean awaitReplicated(Statements sql) throws SQLException {
        facts().name().awaitReplicated(sql);
        return true;
    }

    /**
     * Whether the branch belongs to this coordinator or participant. This includes branches of other coordinators on
     * the same transaction log, and branches of earlier starts of the participant.
     *
     * @throws TxnException if the database is not registered yet
     */
    boolean isOurs(BranchXid xid) {
        return xid.owner().equals(owner());
    }

    /** @throws TxnException if the database is not registered yet */
    String owner() {
        return facts().owner();
    }

    MarkerRow marker() {
        return facts().marker();
    }

    ResourceName names() {
        return facts().name();
    }

    /**
     * Removes the registered name from the database after the coordinator has failed to start. Keeps a name that an
     * earlier start has stored.
     */
    void withdraw(ControlConnections connections) {
        if (facts != null && facts().isNew()) {
            try {
                connections.run(connection -> {
                    facts().name().remove(connection, database.name());
                    return true;
                });
            } catch (SQLException | TxnException e) {
                log.warn(
                        "The coordinator did not start, but the name '{}' is still stored in its database: {}. If you"
                                + " register the database under another name, an error message tells you how to rename"
                                + " it",
                        database.name(),
                        e.getMessage());
            }
        }
    }

    private Facts facts() {
        Facts known = facts;
        if (known == null) {
            RuntimeException why = refused;
            throw new TxnException(
                    "Database '" + database.name() + "' has been unavailable since the start: "
                            + (why == null ? "it has not been asked yet" : why.getMessage()),
                    why);
        }
        return known;
    }

    private Facts register() {
        try {
            return connector.start(this::register);
        } catch (SQLException | ConfigurationException e) {
            throw DatabaseFailure.of(database.name(), e);
        } catch (RuntimeException e) {
            throw e.getCause() instanceof SQLException ? DatabaseFailure.of(database.name(), e) : e;
        }
    }

    private Facts register(XaSession session) throws SQLException {
        int isolation = session.connection().getTransactionIsolation();
        XaSuitability.requireIsolation(isolation, database.name());
        XaDialect server = XaDialect.of(session, database);
        server.check(session, database.name());
        requireDurable(server, session);
        TableCatalog tables = TableCatalog.of(session, schema);
        QualifiedTable names = table(tables, session, ResourceName.TABLE).table();
        ResourceName name = ResourceName.in(session, server, names, user);
        boolean isNew = name.claim(session, database.name());
        String owner = name.owner(session);
        requireRecovery(server, session);
        if (server.isBehindPooler(session)) {
            warnOfPooler();
        }
        return new Facts(
                server,
                tables,
                name,
                new MarkerRow(database.name(), names),
                owner,
                isNew,
                isolation == Connection.TRANSACTION_SERIALIZABLE);
    }

    private void requireDurable(XaDialect server, XaSession session) throws SQLException {
        String url = String.valueOf(session.connection().getMetaData().getURL());
        List<CommitRisk> risks = server.checkDurability(session, JdbcUrl.place(url));
        if (part.requiresDurable()) {
            CommitRisk.reject(risks, true);
        }
        risks.stream().map(CommitRisk::message).filter(part::isFirstToReport).forEach(log::warn);
    }

    /** The size of the pooler's pool is known only to its administrators, so it cannot be checked here. */
    private void warnOfPooler() {
        log.warn(
                "Database '{}' is behind a connection pooler such as PgBouncer, and this process runs up to {} two-phase"
                        + " transactions there at once. If those that wait for a prepared row take all the pooler's"
                        + " server connections, the commit gets none, and all clients of that pool hang until a timeout."
                        + " Connect directly, or keep the sum of this limit over all processes below the pooler's pool"
                        + " size, which is 20 by default in PgBouncer. The limit is"
                        + " coordkit.two-phase.databases.{}.max-connections, or XaDatabase.withMaxConnections",
                database.name(),
                database.maxConnections(),
                database.name());
    }

    private void requireRecovery(XaDialect server, XaSession session) throws SQLException {
        try {
            server.inDoubt(session);
        } catch (XAException e) {
            if (e.errorCode == XAException.XAER_RMFAIL) {
                throw DatabaseFailure.of(database.name(), e);
            }
            throw new ConfigurationException(
                    "Database '" + database.name() + "' does not let this account list prepared branches ("
                            + e.getMessage()
                            + "), so they could not be recovered after a crash. On MySQL: GRANT XA_RECOVER_ADMIN ON"
                            + " *.* TO the account",
                    e);
        }
    }
}
