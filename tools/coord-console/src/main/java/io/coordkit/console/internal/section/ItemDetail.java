package io.coordkit.console.internal.section;

import io.coordkit.internal.logging.Runbook;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything about one item. All values have the types of {@link SectionRow#cells}. Payloads appear only with their
 * size; {@link ShownValue} has their contents.
 *
 * @param facts values beyond those of the row, in the order in which to show them
 * @param parts lists of what the item consists of, such as the branches of a transaction
 * @param runbook the entry that helps if the item is stuck; null if it cannot be stuck in its state
 * @param guide null for a simple item such as a lock, whose page offers all actions of its row
 */
public record ItemDetail(
        SectionRow row,
        Map<String, Object> facts,
        List<Part> parts,
        @Nullable Runbook runbook,
        @Nullable Guide guide) {
    public ItemDetail(SectionRow row, Map<String, Object> facts, List<Part> parts) {
        this(row, facts, parts, null, null);
    }

    /** Returns the facts for a person to read. In JSON, a saga's time of attention is named {@code stopped}. */
    public Map<String, Object> factsInWords() {
        Map<String, Object> named = new LinkedHashMap<>();
        facts.forEach((name, value) -> named.put(name.equals("stopped") ? "needs attention since" : name, value));
        return named;
    }

    /**
     * A table within a detail.
     *
     * @param isInGuide whether the guide has the same content, so that only {@code coordctl} prints the table
     */
    public record Part(String name, List<String> columns, List<Map<String, Object>> rows, boolean isInGuide) {
        public Part(String name, List<String> columns, List<Map<String, Object>> rows) {
            this(name, columns, rows, false);
        }
    }
}
