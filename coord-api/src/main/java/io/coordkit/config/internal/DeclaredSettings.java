package io.coordkit.config.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All settings. After a change, {@code make settings} writes the page on settings and Spring's metadata. */
public final class DeclaredSettings {
    /** In the order of the page. */
    public static final List<SettingTable> TABLES = List.of(
            CommonSetting.TABLE,
            LockSetting.TABLE,
            StoreSetting.TABLE,
            CommonSetting.IDS,
            SegmentSetting.TABLE,
            SnowflakeSetting.TABLE,
            TccSetting.TABLE,
            ParticipantSetting.TABLE,
            TwoPhaseSetting.TABLE,
            SagaSetting.TABLE,
            OutboxSetting.TABLE,
            SpringSetting.TABLE);

    private DeclaredSettings() {}

    /** Returns the rows of all tables, and the keys that two-phase commit and floor stores share with others. */
    public static Map<String, Setting<?>> all() {
        Map<String, Setting<?>> all = new LinkedHashMap<>();
        TABLES.forEach(table -> table.rows().forEach(all::putIfAbsent));
        TccSetting.TABLE
                .rows()
                .forEach((key, setting) -> all.putIfAbsent(key.replace(".tcc.", ".two-phase."), setting));
        SegmentSetting.TABLE.rows().values().stream()
                .dropWhile(setting -> !setting.equals(SegmentSetting.STEP))
                .forEach(setting -> all.put("coordkit.ids.<tag>.floor." + setting.name(), setting));
        return all;
    }
}
