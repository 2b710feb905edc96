package io.coordkit.console.internal.section;

import io.coordkit.internal.logging.LogText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A few rows of counts, which fit on one page and have no actions. Thread-safe. */
public record SummarySection(String name, String title, List<String> columns, Supplier<List<SectionRow>> rows)
        implements Section {
    @Override
    public List<Filter> filters() {
        return List.of();
    }

    @Override
    public List<Action> actions() {
        return List.of();
    }

    @Override
    public SectionPage list(SectionQuery query) {
        return new SectionPage(rows.get(), "");
    }

    /** The section with the items counts them, so the store is not asked twice. */
    @Override
    public AttentionSummary attention() {
        return AttentionSummary.NONE;
    }

    @Override
    public Optional<ItemDetail> show(String key) {
        return rows.get().stream()
                .filter(row -> row.key().equals(key))
                .findFirst()
                .map(row -> new ItemDetail(row, Map.of(), List.of()));
    }

    @Override
    public ActionResult act(ActionRequest order) {
        throw new IllegalArgumentException(
                "The section '" + name + "' has no action '" + LogText.excerpt(order.action()) + "'");
    }
}
