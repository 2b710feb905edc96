package io.coordkit.spring.internal.entities;

import io.coordkit.internal.snapshot.SnapshotWatch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Compares the {@link OutdatedEntity outdated entities} of one type with their rows, before a statement of the application
 * changes their table. The statement may depend on their old values, and its text does not tell which rows it will
 * change. While their transaction is suspended, the statement is one of {@code REQUIRES_NEW} or {@code NOT_SUPPORTED}. Not
 * thread-safe.
 */
final class OutdatedRows implements TransactionSynchronization {
    private final SessionImplementor session;
    private final Pattern tables;
    private final List<Row> rows = new ArrayList<>();
    private String database = "";
    private Runnable endOfSuspension = () -> {};

    /** Afterwards, a difference may be the work of that other transaction. */
    private boolean isComparedElsewhere;

    /** Outlives its session's entry, because the application keeps its variables when it clears the session. */
    private record Row(Object entity, EntityEntry entry, OutdatedEntity mark) {}

    OutdatedRows(SessionImplementor session, EntityPersister type) {
        this.session = session;
        this.tables = Pattern.compile(
                Stream.of(type.getPropertySpaces())
                        .map(table -> Pattern.quote(table.replaceAll(".*\\.|[`\"]", "")))
                        .collect(Collectors.joining("|", "(?<!\\w)(?:", ")(?!\\w)")),
                Pattern.CASE_INSENSITIVE);
    }

    void add(Object entity, EntityEntry entry, OutdatedEntity mark) {
        rows.add(new Row(entity, entry, mark));
    }

    /** Begins to watch the statements of this thread, until the session's transaction ends. */
    void watch() {
        if (!rows.isEmpty()) {
            session.doWork(connection -> {
                database = databaseOf(connection);
                SnapshotWatch.beforeChanges(connection, this::beforeChange);
            });
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(this);
            }
        }
    }

    private static String databaseOf(Connection connection) throws SQLException {
        return connection.getMetaData().getURL() + " " + connection.getCatalog();
    }

    @Override
    public void suspend() {
        endOfSuspension = SnapshotWatch.beforeAllChanges(this::beforeChangeElsewhere);
    }

    @Override
    public void resume() {
        endOfSuspension.run();
    }

    private boolean beforeChangeElsewhere(String sql, Connection other) throws SQLException {
        if (isComparedElsewhere
                || rows.isEmpty()
                || !session.isOpen()
                || !tables.matcher(sql).find()
                || !database.equals(databaseOf(other))) {
            return false;
        }
        List<PersistenceContext> contexts = Stream.concat(
                        Stream.of(session),
                        ViewSessions.among(TransactionSynchronizationManager.getResourceMap()
                                        .values())
                                .stream())
                .map(SessionImplementor::getPersistenceContextInternal)
                .toList();
        try (CurrentRows current = new CurrentRows(session, other)) {
            for (Row row : rows) {
                if (contexts.stream().noneMatch(context -> isLoadedAgain(context, row))) {
                    row.mark().compareRowIn(current, row.entity(), row.entry());
                }
            }
        }
        isComparedElsewhere = true;
        return true;
    }

    /** A flush knows its rows, so it compares only those. */
    private void beforeChange(String sql) {
        PersistenceContext context = session.getPersistenceContextInternal();
        if (!rows.isEmpty()
                && session.isOpen()
                && !context.isFlushing()
                && tables.matcher(sql).find()) {
            for (Row row : rows) {
                if (!isLoadedAgain(context, row)) {
                    row.mark().compareRow(session, row.entity(), row.entry());
                }
            }
            rows.clear();
        }
    }

    private static boolean isLoadedAgain(PersistenceContext context, Row row) {
        Object now = context.getEntity(row.entry().getEntityKey());
        return now != null && !row.entry().equals(context.getEntry(now));
    }
}
