package io.coordkit.internal.sql;

import io.coordkit.internal.sql.ColumnSequence.Flaw;
import io.coordkit.internal.sql.ColumnSequence.Position;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the sequence of a column from PostgreSQL's catalog. Sequences number messages and some IDs, so they must always
 * rise. A sequence is rejected if it descends, cycles, has a {@code CACHE} above 1 or is {@code UNLOGGED}. Source:
 * "pg_sequence" and "pg_depend" in PostgreSQL's manual.
 */
final class PostgreSqlSequences {
    /** Finds the sequence of an identity column, or the one that the column's default calls. */
    private static final String FIND = "SELECT format('%I.%I', n.nspname, s.relname) AS name,"
            + " quote_literal(format('%I.%I', n.nspname, s.relname)) AS literal, q.seqincrement, q.seqcache,"
            + " q.seqcycle AND q.seqmax < " + Long.MAX_VALUE + " AS cycles, s.relpersistence = 'u' AS is_unlogged,"
            + " has_sequence_privilege(s.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS is_readable"
            + " FROM pg_attribute a LEFT JOIN pg_attrdef f ON f.adrelid = a.attrelid AND f.adnum = a.attnum"
            + " LEFT JOIN pg_depend called ON called.classid = 'pg_attrdef'::regclass AND called.objid = f.oid"
            + " LEFT JOIN pg_depend own ON own.classid = 'pg_class'::regclass AND own.deptype = 'i'"
            + " AND own.refclassid = 'pg_class'::regclass AND own.refobjid = a.attrelid AND own.refobjsubid = a.attnum"
            + " JOIN pg_sequence q ON q.seqrelid = COALESCE(own.objid, called.refobjid)"
            + " JOIN pg_class s ON s.oid = q.seqrelid JOIN pg_namespace n ON n.oid = s.relnamespace"
            + " WHERE a.attrelid = to_regclass(?) AND a.attname = ?";

    private PostgreSqlSequences() {}

    private record Found(String name, String literal, long increment, List<Flaw> flaws, boolean isReadable) {}

    static Optional<ColumnSequence> find(Statements sql, QualifiedTable table, String column) throws SQLException {
        Found found = sql.first(PostgreSqlSequences::read, FIND, table.qualified(), column)
                .orElse(null);
        if (found == null) {
            return Optional.empty();
        }
        String newest = "(SELECT MAX(" + column + ") FROM " + table + ")";
        // The query's snapshot is older than its reading of the sequence, so concurrent inserts cannot mislead it.
        String isBehind = "SELECT CASE WHEN is_called THEN last_value <= " + newest + " - " + found.increment
                + " ELSE last_value <= " + newest + " END FROM " + found.name;
        Position position = found.isReadable
                ? sql.one(row -> row.getBoolean(1) ? Position.BEHIND : Position.AHEAD, isBehind)
                : Position.HIDDEN;
        // This statement never moves the sequence back, also if it runs late or twice.
        String advance =
                "SELECT setval(" + found.literal + ", GREATEST(nextval(" + found.literal + "), " + newest + "))";
        return Optional.of(new ColumnSequence(table, found.flaws, position, advance));
    }

    /** The lock keeps inserts from taking numbers between {@code nextval} and {@code setval}. */
    static void skip(Statements sql, QualifiedTable table, String column, long last) throws SQLException {
        String sequence = sql.first(PostgreSqlSequences::read, FIND, table.qualified(), column)
                .orElseThrow(() -> new SQLException("the column has no sequence"))
                .literal;
        sql.execute("LOCK TABLE " + table + " IN SHARE ROW EXCLUSIVE MODE");
        sql.execute("SELECT setval(" + sequence + ", GREATEST(nextval(" + sequence + "), " + last + " + 1), false)");
    }

    private static Found read(ResultSet row) throws SQLException {
        String name = row.getString("name");
        String alter = "ALTER SEQUENCE " + name;
        long increment = row.getLong("seqincrement");
        List<Flaw> flaws = new ArrayList<>();
        if (increment < 0) {
            flaws.add(new Flaw(ColumnSequence.DESCENDS, alter + " INCREMENT BY 1 NO MAXVALUE"));
        }
        if (row.getBoolean("cycles")) {
            flaws.add(new Flaw(ColumnSequence.CYCLES, alter + " NO CYCLE NO MAXVALUE"));
        }
        if (row.getLong("seqcache") > 1) {
            flaws.add(new Flaw("gives each connection a cache of numbers", alter + " CACHE 1"));
        }
        if (row.getBoolean("is_unlogged")) {
            flaws.add(new Flaw("is UNLOGGED, so it starts again after a crash", alter + " SET LOGGED"));
        }
        return new Found(name, row.getString("literal"), increment, flaws, row.getBoolean("is_readable"));
    }
}
