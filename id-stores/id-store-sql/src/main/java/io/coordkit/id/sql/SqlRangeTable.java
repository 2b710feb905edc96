package io.coordkit.id.sql;

import java.util.Locale;

/** The kinds of database tables that can record ranges of IDs. */
public enum SqlRangeTable {
    /**
     * The classic table {@code id_generator (id, biz_type, max_id, step, version)}. {@code max_id} is the last
     * allocated ID.
     */
    ID_GENERATOR,
    /**
     * The table of Meituan's ID server Leaf, {@code leaf_alloc (biz_tag, max_id, step, description, update_time)}.
     * {@code max_id} is the next ID to allocate. Leaf's own servers can use the table at the same time.
     */
    LEAF_ALLOC,
    /**
     * One table per tag, {@code id_ticket_<n>}, with an auto-increment column that numbers the ranges. The table
     * {@code id_ticket_tag} lists these tables. All ranges of a tag have the same size. It is the {@code step} that was
     * configured when the first range was allocated. Unused IDs cannot be returned. The database account needs the
     * right to create tables, unless the table of each tag exists already.
     */
    AUTO_INCREMENT;

    /** For {@link #AUTO_INCREMENT}, this is the list of tags. */
    String tableName() {
        return this == AUTO_INCREMENT ? TicketTables.TAGS : name().toLowerCase(Locale.ROOT);
    }

    String settingName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
