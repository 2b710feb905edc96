package io.coordkit.console.internal.id;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.id.internal.IdView;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.internal.LockPages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A table with some rows for each tag of IDs. A page ends with the last row of a tag. There are no actions, because
 * each change could repeat IDs.
 *
 * @param rows returns the rows of one tag. Their keys are the tag, or begin with the tag and a slash
 */
record IdSection(
        String name, String title, List<String> columns, List<IdView> views, Function<IdView, List<SectionRow>> rows)
        implements Section {

    @Override
    public List<Filter> filters() {
        return List.of(new Filter(
                "tag", "Sequence", views.stream().map(IdView::tag).distinct().toList()));
    }

    @Override
    public List<Action> actions() {
        return List.of();
    }

    @Override
    public SectionPage list(SectionQuery query) {
        if (!query.after().matches("[0-9]{0,9}")) {
            throw LockPages.unknownCursor(query.after());
        }
        List<IdView> chosen = views.stream()
                .filter(view -> query.filter("tag").map(view.tag()::equals).orElse(true))
                .toList();
        int next = query.after().isEmpty() ? 0 : Integer.parseInt(query.after());
        List<SectionRow> found = new ArrayList<>();
        while (next < chosen.size() && found.size() < query.limit()) {
            found.addAll(rows.apply(chosen.get(next++)));
        }
        return new SectionPage(found, next < chosen.size() ? Integer.toString(next) : "");
    }

    @Override
    public AttentionSummary attention() {
        return AttentionSummary.ofRows(
                views.stream().flatMap(view -> rows.apply(view).stream()),
                row -> "Tag '" + row.cells().get("tag") + "': " + row.attention(),
                row -> "");
    }

    @Override
    public Optional<ItemDetail> show(String key) {
        return views.stream()
                .filter(view -> key.equals(view.tag()) || key.startsWith(view.tag() + "/"))
                .flatMap(view -> rows.apply(view).stream())
                .filter(row -> row.key().equals(key))
                .findFirst()
                .map(row ->
                        new ItemDetail(row, Map.of(), List.of(), row.attention().isEmpty() ? null : Runbook.IDS, null));
    }

    @Override
    public ActionResult act(ActionRequest order) {
        throw new IllegalArgumentException(title + " have no action '" + LogText.excerpt(order.action()) + "'");
    }
}
