package io.coordkit.console.internal;

import io.coordkit.internal.Runbook;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything about one item. All values have the types of {@link SectionRow#cells}. Payloads appear only with their
 * size.
 *
 * @param facts values beyond those of the row, in the order in which to show them
 * @param parts lists of what the item consists of, such as the branches of a transaction
 * @param runbook the entry that helps if the item is stuck; null if it cannot be stuck in its state
 */
public record ItemDetail(
        SectionRow row,
        Map<String, Object> facts,
        List<Part> parts,
        @Nullable Runbook runbook) {
    public ItemDetail(SectionRow row, Map<String, Object> facts, List<Part> parts) {
        this(row, facts, parts, null);
    }

    /** Returns the facts for a person to read. The entry of the runbook comes last. */
    public Map<String, Object> factsWithRunbook() {
        Map<String, Object> all = new LinkedHashMap<>(facts);
        if (runbook != null) {
            all.put("runbook", runbook.see());
        }
        return all;
    }

    /** A table within a detail. */
    public record Part(String name, List<String> columns, List<Map<String, Object>> rows) {}
}
