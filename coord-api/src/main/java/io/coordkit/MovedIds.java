package io.coordkit;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.RangeCounter;
import java.util.Map;
import java.util.TreeMap;

/**
 * With {@link Coordkit#on}, one line moves the ids of a tag from the application's database to another store. That store
 * would begin at 1 again. This class refuses such a move.
 */
final class MovedIds {
    private MovedIds() {}

    static void refuseRepeats(String tag, CoordkitConfig config) {
        Settings ids = settings(tag, config);
        String store = ids.text("store").or(() -> ids.text("jdbc-url")).orElse(PartSettings.DATABASE);
        if (!SpellingSuggestion.plain(ids.requireText("type")).equals(IdView.SEGMENT)
                || ids.text("floor").orElse(store).equals(PartSettings.DATABASE)) {
            return;
        }
        long before;
        try {
            before = next(tag, onDatabase(tag, config));
        } catch (ConfigurationException neverUsed) { // the module or the table is missing
            return;
        }
        if (before > 1 && next(tag, config) < before) {
            throw new ConfigurationException("The ids of '" + tag + "' would repeat. The application's database has"
                    + " given out the ids up to " + (before - 1) + ", and " + ids.fullKey("store") + " names a store"
                    + " that is not so far yet. See 'Changing the source of ids' in docs/guides/ids.md");
        }
    }

    private static CoordkitConfig onDatabase(String tag, CoordkitConfig config) {
        String start = "ids." + tag + ".";
        Map<String, Object> values = new TreeMap<>(config.values());
        values.keySet().removeIf(key -> key.startsWith(start) && !key.matches(".*\\.(type|daily-digits|zone)"));
        values.put(start + "store", PartSettings.DATABASE);
        return new CoordkitConfig(values, config.clients());
    }

    private static long next(String tag, CoordkitConfig config) {
        try (IdView view = IdViews.open(tag, settings(tag, config))) {
            return view.counters().stream().mapToLong(RangeCounter::next).max().orElse(0);
        }
    }

    private static Settings settings(String tag, CoordkitConfig config) {
        Settings all = config.settings();
        return all.below("ids").below(tag).withDefaults(PartOpener.shared(all));
    }
}
