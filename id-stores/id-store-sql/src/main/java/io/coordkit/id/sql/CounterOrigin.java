package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.id.sql.RangeNumbering.Row;
import org.jspecify.annotations.Nullable;

/**
 * Where a counter was last raised, and by how much. After a failover, the new primary may lack the latest allocations,
 * whose IDs other processes still issue. So its first allocation skips IDs. Immutable.
 *
 * @param writer the server on which the counter was last raised; null if that was not recorded
 * @param reader the server that has read the row; null if it has no identity
 * @param recentStep the largest recent increase of {@code max_id}
 */
record CounterOrigin(@Nullable String writer, @Nullable String reader, long recentStep) {
    static final String STEP_COLUMN = "coordkit_step";

    private static final int SKIPPED_STEPS = 100;
    /** One batch makes a quiet generator fetch very large ranges, and the row may have lost all record of those. */
    private static final long LEAST_SKIP = 2L * SegmentSetting.MAX_STEP.get(Settings.NONE);

    private static final int SHARE_OF_REST = 10;
    /** Each allocation lowers the recent step by this share, so that one burst does not count for ever. */
    private static final int FADING = 16;

    boolean hasMoved() {
        return writer != null && reader != null && !writer.equals(reader);
    }

    /**
     * Returns what to add to {@code max_id} after a move. It is a multiple of the row's step, so that a database of a group
     * keeps to its own ranges.
     *
     * @param step the increase of {@code max_id} that the caller is about to make
     * @param limit the {@code max_id} at which the IDs are used up
     */
    long skip(Row row, long step, long limit) {
        long allowed = Math.max(0, limit - row.maxId()) / SHARE_OF_REST;
        long largest = Math.max(recentStep, step);
        long ofSteps = largest > allowed / SKIPPED_STEPS ? allowed : largest * SKIPPED_STEPS;
        long skip = Math.min(allowed, Math.max(ofSteps, LEAST_SKIP + row.step() - 1));
        return skip - skip % row.step();
    }

    /** Returns the origin after an allocation with this increase of {@code max_id}, which excludes a skip. */
    CounterOrigin after(long step) {
        return new CounterOrigin(
                reader == null ? writer : reader, reader, Math.max(step, recentStep - recentStep / FADING));
    }
}
