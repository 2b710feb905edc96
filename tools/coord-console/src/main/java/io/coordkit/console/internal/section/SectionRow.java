package io.coordkit.console.internal.section;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One lock, transaction or other item.
 *
 * @param key identifies the item within its section
 * @param seen the state that the operator sees, such as a lock's token; see {@link ActionRequest#seen}
 * @param cells the values by the names of {@link Section#columns}: texts, numbers, booleans, {@code Instant}s and
 *     {@code Duration}s. Unknown values are left out
 * @param actions the names of the actions that apply now
 * @param attention why the item needs an operator; empty if it needs none
 * @param since when the item came into its state; null if that is unknown
 * @param allowsResult false if the item rejects a result even with an action that {@link Section.Action#takesResult}
 */
public record SectionRow(
        String key,
        String seen,
        Map<String, Object> cells,
        List<String> actions,
        String attention,
        @Nullable Instant since,
        boolean allowsResult) {
    public SectionRow(
            String key,
            String seen,
            Map<String, Object> cells,
            List<String> actions,
            String attention,
            @Nullable Instant since) {
        this(key, seen, cells, actions, attention, since, true);
    }
}
