package io.coordkit.console.internal;

import java.util.List;
import java.util.Map;

/**
 * Everything about one item. All values have the types of {@link SectionRow#cells}. Payloads appear only with their
 * size.
 *
 * @param facts values beyond those of the row, in the order in which to show them
 * @param parts lists of what the item consists of, such as the branches of a transaction
 */
public record ItemDetail(SectionRow row, Map<String, Object> facts, List<Part> parts) {
    /** A table within a detail. */
    public record Part(String name, List<String> columns, List<Map<String, Object>> rows) {}
}
