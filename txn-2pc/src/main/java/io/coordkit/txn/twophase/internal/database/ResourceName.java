package io.coordkit.txn.twophase.internal.database;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stores in a database the name under which an application has registered it. This detects two mistakes. The same
 * database may be registered under two names: it would then get two branches of one transaction. Or a database may be
 * registered under a new name: unfinished transactions would not find it under its old name.
 */
public final class ResourceName {
    public static final String TABLE = "coordkit_xa_resource";

    /** Other processes may store their names at the same time. */
    private static final SqlRetryPolicy AFTER_CONTENTION =
            SqlRetryPolicy.afterContention(Duration.ZERO).atLeast(10);

    /**
     * The key under which an owner ID is stored begins with this text, see {@link #owner}. No key of a database's name
     * begins like this, because the random IDs of transaction logs contain no spaces.
     */
    private static final String OWNER = "owner for ";

    private static final int RADIX = Character.MAX_RADIX;
    private static final int OWNERS = RADIX * RADIX * RADIX * RADIX;

    private final QualifiedTable table;
    private final String schemaPrefix;
    private final String key;

    /**
     * @param schema see {@link XaDialect#schemaName}. Its hash is a part of the key, so that a copy of the schema under
     *     another name counts as another database
     * @param user the random ID of a transaction log, for its coordinators; a fixed text for all participants
     */
    public ResourceName(QualifiedTable table, Optional<String> schema, String user) {
        this.table = table;
        this.schemaPrefix = schema.map(name -> Integer.toString(name.hashCode(), RADIX) + ' ')
                .orElse("");
        this.key = schemaPrefix + user;
    }

    /**
     * Returns the user's entries in the connection's schema. If an owner is stored under the {@link
     * XaDialect#cutSchemaName cut name}, that name stays in use, because prepared branches may have that owner.
     */
    public static ResourceName in(Statements sql, XaDialect server, QualifiedTable table, String user)
            throws SQLException {
        Optional<String> schema = server.schemaName(sql);
        Optional<String> cut = server.cutSchemaName(sql);
        ResourceName underCut = new ResourceName(table, cut, user);
        return cut.isPresent()
                        && !cut.equals(schema)
                        && underCut.storedOwner(sql).isPresent()
                ? underCut
                : new ResourceName(table, schema, user);
    }

    /**
     * Stores the name of a database, unless the user has already stored one.
     *
     * @return true if this call has stored the name, false if an earlier one has
     * @throws ConfigurationException if the database is stored under another name
     */
    boolean claim(Statements sql, String name) throws SQLException {
        Kept kept = keep(sql, key, name);
        String known = kept.name();
        if (!known.equals(name)) {
            throw new ConfigurationException("Database '" + name + "' is known as '" + known
                    + "' since an earlier start. If it is registered under both names, register it only once. If its"
                    + " name has changed, register it as '" + known + "' again, or make sure that no transaction is"
                    + " unfinished and UPDATE " + table.shown() + " SET name = '" + name + "' WHERE home = '" + key
                    + "'");
        }
        return kept.isNew();
    }

    /** Deletes the name after a failed start, because it may be the name of another database. */
    void remove(Statements sql, String name) throws SQLException {
        sql.update("DELETE FROM " + table + " WHERE home = ? AND name = ?", key, name);
    }

    /**
     * Returns a random ID (the owner) that marks the branches of one transaction log's coordinators, or of the
     * participants, in this database. A server lists the branches of all its databases, also those of other logs with
     * the same name. By the owner, a process recognises its own branches.
     *
     * <p>The owner is one of 1.7 million values. It is stored in the database at the first call. A copy of the schema
     * under another name gets an owner of its own.
     */
    public String owner(Statements sql) throws SQLException {
        String random = Integer.toString(ThreadLocalRandom.current().nextInt(OWNERS), RADIX);
        return keep(sql, OWNER + key, random).name();
    }

    /** Returns the {@link #owner} if it is stored. Changes nothing. */
    public Optional<String> storedOwner(Statements sql) throws SQLException {
        return read(sql, OWNER + key).map(Kept::name);
    }

    /** Whether this ID is the {@link #owner} for another user of the same schema. Changes nothing. */
    public boolean isOwnerOfAnotherUser(Statements sql, String owner) throws SQLException {
        String query = "SELECT home FROM " + table + " WHERE name = ?";
        return sql.list(row -> row.getString(1), query, owner).stream()
                .anyMatch(home -> home.startsWith(OWNER + schemaPrefix) && !home.equals(OWNER + key));
    }

    /** Stores a participant's name under this code, unless the code is taken. Returns the code's name. */
    public String keepParticipant(Statements sql, String code, String name) throws SQLException {
        return keep(sql, participantKey(code), name).name();
    }

    public Optional<String> participant(Statements sql, String code) throws SQLException {
        return read(sql, participantKey(code)).map(Kept::name);
    }

    private String participantKey(String code) {
        return "code " + code + " for " + key;
    }

    /** Reads the owner's row in a way that waits for the standby. The standby then also has all earlier writes. */
    void awaitReplicated(Statements sql) throws SQLException {
        String onceReplicated = sql.dialect().onceReplicated();
        if (!onceReplicated.isEmpty()) {
            sql.list(row -> true, "SELECT 1 FROM " + table + " WHERE home = ?" + onceReplicated, OWNER + key);
        }
    }

    /** Whether this account may write, which an administrator may even on a read-only MySQL. Locks and changes no row. */
    boolean acceptsWrites(Statements sql) throws SQLException {
        return sql.dialect().acceptsWrites(sql, table);
    }

    /** The name that is stored under a key, and whether it is new. */
    private record Kept(String name, boolean isNew) {}

    /** Stores a name under a key, unless the key already has one. Returns the stored name. */
    private Kept keep(Statements sql, String home, String name) throws SQLException {
        return AFTER_CONTENTION.run(attempt -> {
            Optional<Kept> known = read(sql, home);
            return known.isPresent() ? known.get() : insert(sql, home, name);
        });
    }

    private Kept insert(Statements sql, String home, String name) throws SQLException {
        try {
            sql.update("INSERT INTO " + table + " (home, name) VALUES (?, ?)", home, name);
            return new Kept(name, true);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
            return read(sql, home).orElseThrow(() -> e);
        }
    }

    private Optional<Kept> read(Statements sql, String home) throws SQLException {
        return sql.first(
                row -> new Kept(row.getString(1), false), "SELECT name FROM " + table + " WHERE home = ?", home);
    }
}
