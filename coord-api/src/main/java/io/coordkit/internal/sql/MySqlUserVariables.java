package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.util.List;

/** The user variables of a session on MySQL or MariaDB, such as {@code @tenant}. Stateless. */
final class MySqlUserVariables {
    private static final String HAS_RIGHT =
            " WHERE privilege_type = 'TRIGGER' AND REPLACE(grantee, '''', '') = CURRENT_USER()";

    private MySqlUserVariables() {}

    /**
     * Returns the variables that a trigger could read without the account seeing that trigger. Coordkit's own variables
     * are left out. MySQL shows variables only to accounts that may read their table in {@code performance_schema}.
     */
    static List<String> forHiddenTriggers(Statements sql) throws SQLException {
        List<String> foreign = names(sql).stream()
                .filter(name -> !name.startsWith("coordkit"))
                .map(name -> "@`" + name.replace("`", "``") + "`")
                .toList();
        return foreign.isEmpty() || seesAllTriggers(sql) ? List.of() : foreign;
    }

    private static List<String> names(Statements sql) throws SQLException {
        if (isVisible(sql, "information_schema", "USER_VARIABLES")) {
            return sql.list(row -> row.getString(1), "SELECT variable_name FROM information_schema.user_variables");
        }
        if (isVisible(sql, "performance_schema", "user_variables_by_thread")
                && isTrue(sql, "SELECT @@performance_schema AND VERSION() NOT LIKE '%MariaDB%'")) {
            return sql.list(
                    row -> row.getString(1),
                    "SELECT variable_name FROM performance_schema.user_variables_by_thread"
                            + " WHERE thread_id = PS_CURRENT_THREAD_ID()");
        }
        return List.of();
    }

    private static boolean isVisible(Statements sql, String schema, String table) throws SQLException {
        return isTrue(
                sql,
                "SELECT EXISTS (SELECT 1 FROM information_schema.columns"
                        + " WHERE table_schema = ? AND table_name = ? AND privileges LIKE '%select%')",
                schema,
                table);
    }

    /** A right that comes from a role is not listed. Such an account counts as one that may miss triggers. */
    private static boolean seesAllTriggers(Statements sql) throws SQLException {
        return isTrue(
                sql,
                "SELECT EXISTS (SELECT 1 FROM information_schema.user_privileges" + HAS_RIGHT + ")"
                        + " OR EXISTS (SELECT 1 FROM information_schema.schema_privileges" + HAS_RIGHT
                        + " AND DATABASE() LIKE table_schema)");
    }

    private static boolean isTrue(Statements sql, String query, Object... values) throws SQLException {
        return sql.one(row -> row.getBoolean(1), query, values);
    }
}
