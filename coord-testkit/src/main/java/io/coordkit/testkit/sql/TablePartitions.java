package io.coordkit.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/** Partitions tables by a hash of their key, as an administrator might. */
final class TablePartitions {
    private static final int COUNT = 2;
    /** Each table whose only unique key is its primary key, and the first column of that key. */
    private static final String POSTGRESQL_TABLES = """
            SELECT relname || ' ' || attname FROM pg_class t
              JOIN pg_index ON indrelid = t.oid AND indisprimary
              JOIN pg_attribute ON attrelid = t.oid AND attnum = indkey[0]
            WHERE relnamespace = current_schema()::regnamespace
              AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND indisunique AND NOT indisprimary)
            """;

    private static final String MYSQL_TABLES = """
            SELECT CONCAT(table_name, ' ', MIN(column_name)) FROM information_schema.statistics
            WHERE table_schema = DATABASE() AND non_unique = 0 AND seq_in_index = 1
            GROUP BY table_name HAVING COUNT(*) = 1
            """;

    private TablePartitions() {}

    /** Partitions the tables in the account's schema. A table with several unique keys cannot be partitioned. */
    static void partitionAll(SchemaAccount account) {
        List<String> statements = new ArrayList<>();
        for (String row : account.query(account.isOnPostgreSql() ? POSTGRESQL_TABLES : MYSQL_TABLES)) {
            String table = row.substring(0, row.indexOf(' '));
            String column = row.substring(table.length() + 1);
            if (account.isOnPostgreSql()) {
                statements.addAll(rebuild(table, column));
            } else {
                statements.add("ALTER TABLE %s PARTITION BY KEY (%s) PARTITIONS %s".formatted(table, column, COUNT));
            }
        }
        assertThat(statements)
                .as("statements that partition the tables that createTables has made")
                .isNotEmpty();
        account.execute(statements.toArray(String[]::new));
    }

    /** PostgreSQL cannot partition an existing table. */
    private static List<String> rebuild(String table, String column) {
        List<String> statements = new ArrayList<>(List.of(
                "ALTER TABLE %s RENAME TO unpartitioned".formatted(table),
                "CREATE TABLE %s (LIKE unpartitioned INCLUDING ALL) PARTITION BY HASH (%s)".formatted(table, column)));
        for (int i = 0; i < COUNT; i++) {
            statements.add("CREATE TABLE %s_%s PARTITION OF %s FOR VALUES WITH (MODULUS %s, REMAINDER %s)"
                    .formatted(table, i, table, COUNT, i));
        }
        statements.add("INSERT INTO %s SELECT * FROM unpartitioned".formatted(table));
        statements.add("DROP TABLE unpartitioned");
        return statements;
    }
}
