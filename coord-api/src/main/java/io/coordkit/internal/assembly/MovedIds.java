package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.Stores;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * With {@code Coordkit.on}, one line moves the IDs of a tag from the application's database to another store. That
 * store would begin at 1 again. This class rejects such a move from the default table, which the application's other
 * instances probably still use. A row in another kind of table may belong to another application, so the sequence
 * continues above it. Call it after the new store has opened.
 */
final class MovedIds {
    private static final Logger log = LoggerFactory.getLogger(MovedIds.class);
    private static final String DEFAULT_TABLE = "id-generator";
    private static final List<String> TABLES = List.of(DEFAULT_TABLE, "leaf-alloc", "auto-increment");

    private MovedIds() {}

    /** Returns the ID above which the sequence must continue, or 0. */
    static long lastOnDatabase(String tag, PartSettings settings) {
        Settings ids = settings.of("ids." + tag);
        String store = SegmentSetting.STORE
                .find(ids)
                .or(() -> SegmentSetting.JDBC_URL.find(ids))
                .orElse(PartSettings.DATABASE);
        if (!SpellingSuggestion.plain(CommonSetting.ID_TYPE.get(ids)).equals(IdView.SEGMENT)
                || SegmentSetting.FLOOR.find(ids).orElse(store).equals(PartSettings.DATABASE)) {
            return 0;
        }
        Map<String, Long> onDatabase =
                nextInEachTable(tag, onDatabase(tag, settings), settings.runtime().missingIdTables);
        long before = highest(onDatabase);
        if (before <= 1) {
            return 0;
        }
        long own = next(tag, new PartSettings(settings.service().onlySettings().build()));
        // In a SQL database, a new counter starts above those in the other tables.
        long start =
                own > 0 ? own : highest(nextInEachTable(tag, settings.service().onlySettings(), new HashSet<>()));
        // The counters of daily numbers are not IDs, and start again tomorrow.
        long required =
                SegmentSetting.DAILY_DIGITS.find(ids).isPresent() ? before : onDatabase.getOrDefault(DEFAULT_TABLE, 0L);
        String table = Collections.max(onDatabase.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        if (Math.max(start, 1) < required) {
            throw new ConfigurationException("The ids of '" + tag + "' would repeat. The application's database has"
                    + " given out the ids up to " + (before - 1) + " (table=" + table + "), and " + ids.fullKey("store")
                    + " names a store that is not so far yet. See 'Changing the source of ids' in"
                    + " docs/reference/ids.md");
        }
        if (start < before) {
            log.warn(
                    "IDs '{}': the counter continues above {}, the last ID in the application's database (table={}). If"
                            + " a program still allocates IDs there, stop it",
                    tag,
                    before - 1,
                    table);
        }
        return table.equals(DEFAULT_TABLE) ? 0 : before - 1;
    }

    private static ServiceBuilder onDatabase(String tag, PartSettings settings) {
        ServiceBuilder copy = settings.service().onlySettings();
        copy.values
                .keySet()
                .removeIf(key -> key.startsWith("ids." + tag + ".") && !key.matches(".*\\.(type|daily-digits|zone)"));
        return copy;
    }

    /** @param missing the kinds of tables not to look for. Gets those that are not found */
    private static Map<String, Long> nextInEachTable(String tag, ServiceBuilder copy, Set<String> missing) {
        Map<String, Long> next = new HashMap<>();
        KitRuntime runtime = new KitRuntime(new Stores());
        for (String table : TABLES) {
            copy.values.put("ids." + tag + ".table", table);
            copy.values.put("ids." + tag + ".floor.table", table);
            try {
                if (!missing.contains(table)) {
                    PartSettings settings = new PartSettings(copy.build(), runtime, PartContext.Purpose.RUN);
                    next.put(table, next(tag, settings));
                }
            } catch (ConfigurationException | IllegalArgumentException neverUsed) {
                // The module or the table is missing, or the store allows no such table.
                missing.add(table);
            }
        }
        return next;
    }

    private static long highest(Map<String, Long> next) {
        return next.values().stream().reduce(0L, Math::max);
    }

    /** Returns 0 if the store has no counter. */
    private static long next(String tag, PartSettings settings) {
        try (IdView view = IdViews.open(tag, settings.of("ids." + tag), settings.context("ids." + tag))) {
            return view.counters().stream().mapToLong(RangeCounter::next).max().orElse(0);
        }
    }
}
