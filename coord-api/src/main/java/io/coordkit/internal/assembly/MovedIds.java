package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.RangeCounter;

/**
 * With {@code Coordkit.on}, one line moves the ids of a tag from the application's database to another store. That store
 * would begin at 1 again. This class refuses such a move.
 */
final class MovedIds {
    private MovedIds() {}

    static void refuseRepeats(String tag, PartSettings settings) {
        Settings ids = settings.of("ids." + tag);
        String store = SegmentSetting.STORE
                .find(ids)
                .or(() -> SegmentSetting.JDBC_URL.find(ids))
                .orElse(PartSettings.DATABASE);
        if (!SpellingSuggestion.plain(CommonSetting.ID_TYPE.get(ids)).equals(IdView.SEGMENT)
                || SegmentSetting.FLOOR.find(ids).orElse(store).equals(PartSettings.DATABASE)) {
            return;
        }
        long before;
        try {
            before = next(tag, onDatabase(tag, settings.service().onlySettings()));
        } catch (ConfigurationException neverUsed) { // the module or the table is missing
            return;
        }
        if (before > 1 && next(tag, settings.service().onlySettings()) < before) {
            throw new ConfigurationException("The ids of '" + tag + "' would repeat. The application's database has"
                    + " given out the ids up to " + (before - 1) + ", and " + ids.fullKey("store") + " names a store"
                    + " that is not so far yet. See 'Changing the source of ids' in docs/reference/ids.md");
        }
    }

    private static ServiceDescription onDatabase(String tag, ServiceDescription copy) {
        copy.values
                .keySet()
                .removeIf(key -> key.startsWith("ids." + tag + ".") && !key.matches(".*\\.(type|daily-digits|zone)"));
        return copy;
    }

    private static long next(String tag, ServiceDescription service) {
        try (IdView view = IdViews.open(tag, new PartSettings(service).of("ids." + tag))) {
            return view.counters().stream().mapToLong(RangeCounter::next).max().orElse(0);
        }
    }
}
