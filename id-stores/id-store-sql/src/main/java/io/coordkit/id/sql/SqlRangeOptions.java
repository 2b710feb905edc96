package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;

/**
 * How ranges of IDs are stored in a database. Immutable.
 *
 * @param step the number of IDs per range for new tags, 1 to 1,000,000,000, default 1000. For an existing tag, the step
 *     in its row is used. You can change it there at any time, except for {@link SqlRangeTable#AUTO_INCREMENT} and the
 *     databases of a {@link SqlRangeGroup}
 * @param createTable whether to create the table if it does not exist, default true. If false, run
 *     the scripts in {@code io/coordkit/id/sql/tables} from this module
 *     yourself
 * @param table the table that records the ranges, default {@link SqlRangeTable#ID_GENERATOR}
 */
public record SqlRangeOptions(int step, boolean createTable, SqlRangeTable table) {
    /** Step 1000 and the table {@code id_generator}, which is created if necessary. */
    public static final SqlRangeOptions DEFAULTS = new SqlRangeOptions(
            SegmentSetting.STEP.byDefault(),
            true,
            SegmentSetting.TABLE_KIND.choice(Settings.NONE, SqlRangeTable.class));

    public SqlRangeOptions {
        SegmentSetting.STEP.check(step);
    }

    /** Returns these options with another {@code step}. */
    public SqlRangeOptions withStep(int newStep) {
        return new SqlRangeOptions(newStep, createTable, table);
    }

    /** Returns these options with another {@code createTable}. */
    public SqlRangeOptions withCreateTable(boolean create) {
        return new SqlRangeOptions(step, create, table);
    }

    /** Returns these options with another {@code table}. */
    public SqlRangeOptions withTable(SqlRangeTable other) {
        return new SqlRangeOptions(step, createTable, other);
    }
}
