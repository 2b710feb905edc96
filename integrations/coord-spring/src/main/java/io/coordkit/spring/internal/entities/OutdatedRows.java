package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Compares the {@link OutdatedEntity outdated entities} of one type with their rows, before a statement of the application
 * changes their table. The statement may depend on their old values, and its text does not tell which rows it will
 * change. Not thread-safe.
 */
final class OutdatedRows {
    private final SessionImplementor session;
    private final Pattern tables;
    private final List<Row> rows = new ArrayList<>();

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

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** A flush knows its rows, so it compares only those. */
    void beforeChange(String sql) {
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
