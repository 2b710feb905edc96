package io.coordkit.samples.service;

import io.coordkit.samples.proto.IdAudit;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.statement.PreparedBatch;

/**
 * Records every issued ID in a separate commit, before the ID is used. The ledger finds IDs that were issued twice.
 * Thread-safe.
 *
 * <p>The table has no unique key, so a duplicate ID appears as two rows. With a key, the second insert would fail. A
 * retry with the next ID would then hide the defect.
 */
public final class IdJournal {
    private final Jdbi jdbi;

    private IdJournal(Jdbi jdbi) {
        this.jdbi = jdbi;
    }

    /** Opens the journal in a database and creates its table if necessary. */
    public static IdJournal in(DataSource database) {
        Tables.ensure(database, IdJournal.class, "id_journal");
        return new IdJournal(Jdbi.create(database));
    }

    /** Records IDs. Returns after the commit. */
    public void record(String tag, long... ids) {
        jdbi.useTransaction(handle -> {
            PreparedBatch batch =
                    handle.prepareBatch("INSERT INTO id_journal (tag, id, issued_at) VALUES (?, ?, LOCALTIMESTAMP(3))");
            for (long id : ids) {
                batch.bind(0, tag).bind(1, id).add();
            }
            batch.execute();
        });
    }

    /**
     * Reads the journal of one tag, for the ledger.
     *
     * @param table the table that uses the IDs
     * @param column the column with the IDs
     */
    public static IdAudit audit(Handle handle, String tag, String table, String column) {
        return IdAudit.newBuilder()
                .setTag(tag)
                .setIssued(handle.createQuery("SELECT COUNT(*) FROM id_journal WHERE tag = ?")
                        .bind(0, tag)
                        .mapTo(long.class)
                        .one())
                .addAllRepeatedIds(
                        handle.createQuery("SELECT id FROM id_journal WHERE tag = ? GROUP BY id HAVING COUNT(*) > 1")
                                .bind(0, tag)
                                .mapTo(Long.class)
                                .list())
                .addAllUnjournalledIds(handle.createQuery("SELECT used.<column> FROM <table> used WHERE NOT EXISTS"
                                + " (SELECT 1 FROM id_journal j WHERE j.tag = :tag AND j.id = used.<column>)")
                        .define("table", table)
                        .define("column", column)
                        .bind("tag", tag)
                        .mapTo(Long.class)
                        .list())
                .build();
    }
}
