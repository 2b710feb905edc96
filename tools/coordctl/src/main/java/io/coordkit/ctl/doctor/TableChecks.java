package io.coordkit.ctl.doctor;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.ctl.schema.SchemaPart;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.saga.SqlSagas;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the tables of one component, and the rights on them. Writes are tried with a condition that no row meets. */
final class TableChecks {
    /** Other software may have defined these tables, so the start does not compare them with the scripts. */
    private static final List<String> COUNTERS = List.of("id_generator", "leaf_alloc");

    static final String TCC_GUARD = "coordkit_tcc_guard";
    static final String SAGA_GUARD = "coordkit_saga_guard";

    /** Nothing purges these. */
    private static final List<String> KEPT =
            List.of("id_ticket_tag", "coordkit_worker_lease", "coordkit_txn_coordinator");

    /** The rows of a table that need an operator. {@code NOW} stands for the database's time. */
    private record Alert(String condition, String text, String remedy, Runbook entry) {}

    private static final Map<String, Alert> ALERTS = Map.of(
            "coordkit_txn_log",
            new Alert(
                    "state IN (1, 2) AND attention = 1",
                    "Transactions need attention",
                    "Run coordctl txn ls --state attention",
                    Runbook.TRANSACTION),
            TCC_GUARD,
            new Alert(
                    "due_ms IS NOT NULL AND updated_ms < NOW - 300000",
                    "Reservations are open for more than 5 minutes",
                    "Start the coordinators of their logs, and check the participant's address of each log",
                    Runbook.OPEN_RESERVATION),
            "coordkit_saga",
            new Alert(
                    "attention_ms IS NOT NULL",
                    "Sagas need attention",
                    "Run coordctl saga ls --state attention",
                    Runbook.SAGA),
            "coordkit_outbox",
            new Alert(
                    "created_ms < NOW - 300000",
                    "Messages wait for more than 5 minutes",
                    "Run coordctl message backlog",
                    Runbook.BACKLOG));

    private final ConfiguredStore store;
    private final Checklist list;
    private final Statements sql;
    private final Dialect dialect;
    private final Optional<String> schema;
    private final Set<String> fitting = new HashSet<>();

    TableChecks(ConfiguredStore store, Checklist list, Statements sql) {
        this.store = store;
        this.list = list;
        this.sql = sql;
        this.dialect = sql.dialect();
        this.schema = store.schema();
    }

    void all() {
        switch (store.use()) {
            case LOCKS -> needed(SchemaPart.LOCKS, store.tables());
            case WORKERS, RANGES -> needed(SchemaPart.IDS, store.tables());
            case LOG -> needed(SchemaPart.LOG, store.tables());
            case XA -> needed(SchemaPart.XA, store.tables());
            case PARTICIPANTS -> guards();
            case SAGAS -> {
                needed(SchemaPart.SAGAS, store.tables());
                if (fitting.containsAll(store.tables())) {
                    list.check("definitions", "No open saga lacks a process that can run it", this::definitions);
                }
            }
            case OUTBOX -> needed(SchemaPart.OUTBOX, store.tables());
        }
        if (store.use() == Use.PARTICIPANTS) {
            list.check(
                    "lock wait",
                    "A locked row delays a step for a few seconds at most",
                    () -> dialect.lockWait(sql).flatMap(GuardedCalls::ifLong).ifPresent(list::warn));
        }
    }

    /** Only warns, because a problem could stop the very deploy that registers the definition again. */
    private void definitions() {
        SqlSagas.Builder sagas = SqlSagas.builder(DatabaseChecks.source(store, list.timeout()));
        schema.ifPresent(sagas::schema);
        try (SagaAdmin admin = sagas.openAdmin()) {
            for (MissingDefinition missing : ((MissingDefinition.Source) admin).missingDefinitions()) {
                if (missing.isStuck()) {
                    list.warn(
                            "Open sagas cannot continue (" + missing.sagas() + "). " + missing.problem(),
                            missing.remedy() + ". " + Runbook.MISSING_DEFINITION.see());
                } else { // doctor may run before the application starts
                    list.ok("Open sagas wait for their service to start (" + missing.sagas() + "). "
                            + missing.problem());
                }
            }
        }
    }

    /** The settings do not tell which kinds of participants there are. So the tables that exist decide. */
    private void guards() {
        Set<String> existing = new HashSet<>();
        list.check("guards", "The guard tables can be looked up", () -> {
            TableCatalog tables = TableCatalog.of(sql, schema);
            for (String name : List.of(TCC_GUARD, SAGA_GUARD)) {
                if (!dialect.columns(sql, tables.find(sql, name)).isEmpty()) {
                    existing.add(name);
                }
            }
        });
        if (existing.contains(SAGA_GUARD)) {
            needed(SchemaPart.SAGAS, List.of(SAGA_GUARD));
        }
        if (existing.contains(TCC_GUARD) || existing.isEmpty()) {
            needed(SchemaPart.TCC, List.of(TCC_GUARD));
        }
    }

    private void needed(SchemaPart part, List<String> names) {
        for (String name : names) {
            list.check(name, "The table fits, and the account may use it", () -> table(part, name));
        }
        // The tables of the sagas' engine, and those of external calls, are not beside every guard.
        if (store.use() != Use.PARTICIPANTS) {
            part.tables().stream()
                    .filter(part::isOptional)
                    .forEach(name ->
                            list.check(name, "The table fits, and the account may use it", () -> optional(part, name)));
        }
    }

    /** The component also starts without this table, so a fault is only a warning. */
    private void optional(SchemaPart part, String name) throws SQLException {
        try {
            reportChanges(part, TableCatalog.of(sql, schema).check(sql, name, part.owner()));
        } catch (ConfigurationException e) {
            list.warn(
                    "Newer features need this table. A start creates it if the account may",
                    String.valueOf(e.getMessage()));
        }
    }

    private void reportChanges(SchemaPart part, QualifiedTable table) throws SQLException {
        TableState.read(sql, table, part.owner())
                .remedy()
                .ifPresent(remedy -> list.warn("The table lacks columns or indexes of a later release", remedy));
    }

    private void table(SchemaPart part, String name) throws SQLException {
        TableCatalog tables = TableCatalog.of(sql, schema);
        QualifiedTable table = tables.find(sql, name);
        namesakes(table);
        if (dialect.columns(sql, table).isEmpty()) {
            missing(part, table);
            return;
        }
        right("SELECT * FROM " + table, table)
                .ifPresent(remedy -> list.problem("The account may not read the table", remedy));
        if (COUNTERS.contains(name)) {
            counter(table);
            reportChanges(part, table);
            return;
        }
        if (part == SchemaPart.LOCKS
                || part == SchemaPart.LOG
                || store.use() == Use.SAGAS
                || store.use() == Use.WORKERS) {
            TableCatalog.requireEmptyTexts(sql);
        }
        tables.check(sql, name, part.owner());
        reportChanges(part, table);
        fitting.add(name);
        Alert alert = ALERTS.get(name);
        if (alert != null
                && sql.first(
                                row -> true,
                                "SELECT 1 FROM " + table + " WHERE "
                                        + alert.condition().replace("NOW", dialect.nowMillis()) + " LIMIT 1")
                        .isPresent()) {
            list.warn(alert.text(), alert.remedy() + ". " + alert.entry().see());
        }
        if (name.equals("coordkit_xa_resource") && dialect.kind() == DatabaseKind.MYSQL) {
            for (String write : List.of("INSERT INTO " + table + " SELECT * FROM ", "DELETE FROM ")) {
                right(write + table, table)
                        .ifPresent(remedy -> list.warn(
                                "Transactions with local work or a participant abort, because the account may not"
                                        + " write their marker row",
                                remedy));
            }
        } else if (!KEPT.contains(name)) {
            right("DELETE FROM " + table, table).ifPresent(remedy -> list.warn("Old rows cannot be deleted", remedy));
        }
    }

    private void counter(QualifiedTable table) throws SQLException {
        right("UPDATE " + table + " SET max_id = max_id", table)
                .ifPresent(remedy -> list.problem("The account may not allocate ids", remedy));
        right("INSERT INTO " + table + " SELECT * FROM " + table, table)
                .ifPresent(remedy -> list.warn("The account may not add a tag", remedy));
        dialect.unsafeStorage(sql, table)
                .ifPresent(storage -> list.problem(
                        "Ids can repeat: " + storage.fault(),
                        "Run " + dialect.alterTable(table.shown(), List.of(storage.change()))));
        long largest = TableCatalog.largest(sql, table, "max_id");
        if (largest < Long.MAX_VALUE) {
            list.warn(
                    "The column max_id holds ids only up to " + largest,
                    "Run " + dialect.kind().alterColumn(table.shown(), "max_id", "BIGINT NOT NULL"));
        }
    }

    /** Returns the remedy if the account may not run the statement. */
    private Optional<String> right(String statement, QualifiedTable table) throws SQLException {
        return isAllowed(statement + " WHERE 1 = 0")
                ? Optional.empty()
                : Optional.of("Run GRANT " + statement.split(" ", 2)[0] + " ON " + table + " TO the account");
    }

    private boolean isAllowed(String statement) throws SQLException {
        try {
            sql.execute(statement);
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e).isForbidden()) {
                return SqlFailureKind.of(e) == SqlFailureKind.READ_ONLY; // has a check of its own
            }
            throw e;
        }
    }

    private void missing(SchemaPart part, QualifiedTable table) throws SQLException {
        String remedy = ("Apply the output of: coordctl schema --for "
                        + dialect.kind().name().toLowerCase(Locale.ROOT) + " --part "
                        + part.name().toLowerCase(Locale.ROOT))
                + schema.or(() -> Optional.of(table.schema())
                                .filter(found -> dialect.kind() == DatabaseKind.POSTGRESQL && !found.equals("public")))
                        .map(name -> " --schema " + name)
                        .orElse("");
        if (mayCreate(table)) {
            list.warn(
                    "The table does not exist in " + table.schema() + ". The first start creates it."
                            + " If the application has run before, check the database and the schema",
                    remedy);
        } else {
            list.problem(
                    "The table does not exist in " + table.schema() + " or is hidden from the account,"
                            + " which may not create it",
                    remedy + ". Then grant SELECT, INSERT, UPDATE and DELETE");
        }
    }

    /** MySQL checks the rights when it prepares a statement. The statement is never run. */
    private boolean mayCreate(QualifiedTable table) throws SQLException {
        return switch (dialect.kind()) {
            case POSTGRESQL ->
                sql.one(row -> row.getBoolean(1), "SELECT has_schema_privilege(?, 'CREATE')", table.schema());
            case MYSQL -> {
                sql.update("SET @coordctl_create = ?", "CREATE TABLE " + table + " (n INT)");
                yield isAllowed("PREPARE coordctl_create FROM @coordctl_create");
            }
            case H2 ->
                sql.first(
                                row -> true,
                                "SELECT 1 FROM INFORMATION_SCHEMA.USERS WHERE USER_NAME = CURRENT_USER AND (IS_ADMIN OR USER_NAME IN"
                                        + " (SELECT SCHEMA_OWNER FROM INFORMATION_SCHEMA.SCHEMATA WHERE SCHEMA_NAME = ?))",
                                table.schema())
                        .isPresent();
        };
    }

    /** On PostgreSQL, each account can have its own search path, and so its own tables in the same database. */
    private void namesakes(QualifiedTable table) throws SQLException {
        if (dialect.kind() == DatabaseKind.POSTGRESQL && schema.isEmpty()) {
            sql.first(
                            row -> row.getString(1),
                            "SELECT schemaname FROM pg_tables WHERE tablename = ? AND schemaname <> ? ORDER BY 1",
                            table.name(),
                            table.schema())
                    .ifPresent(other -> list.warn(
                            "This account uses the schema " + table.schema() + ", but " + other + " has such a table."
                                    + " Processes with different tables share no locks, ids or decisions",
                            "Set coordkit.schema in all processes"));
        }
    }
}
