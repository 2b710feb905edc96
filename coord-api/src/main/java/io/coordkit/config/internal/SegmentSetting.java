package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of segment IDs. Those from {@link #STEP} on belong to the store, so a floor store has them too. */
public final class SegmentSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.ids.<tag>.");

    public static final Setting<String> STORE = TABLE.text("store", "URI")
            .unset("required")
            .range("`jdbc:…`, the URIs of `lock-redis`, `etcd://…`, `etcds://…`")
            .help("The store that allocates ID segments. For several databases, write their JDBC URLs with spaces"
                    + " between them. If you remove one permanently, write `-` in its place.");
    public static final Setting<String> JDBC_URL = TABLE.text("jdbc-url", "URI").help("Another name for `store`");
    public static final Setting<String> MODE = TABLE.text("mode", "name")
            .byDefault("strict")
            .range("`strict`, `striped`")
            .help("With `strict`, IDs ascend in the whole process. `striped` is faster, but IDs ascend only within"
                    + " each thread. Several databases need `striped`.");
    public static final Setting<Duration> RUNWAY = TABLE.duration("runway", "1m", "0s", "1d")
            .help("How far ahead IDs are prefetched, to survive an outage of the store");
    public static final Setting<Integer> MAX_STEP =
            TABLE.number("max-step", 1, 1_000_000_000).byDefault(1_000_000).help("The maximum segment size");
    public static final Setting<Duration> PATIENCE = TABLE.duration("patience", "10s", "1ms", "1h")
            .help("The caller's timeout for a new segment, when all prefetched IDs are used up");
    public static final Setting<Integer> DAILY_DIGITS = TABLE.number("daily-digits", 1, 10)
            .help("IDs consist of the date and a daily counter with this many digits. With 6, an ID looks like"
                    + " 20261125000001.");
    public static final Setting<String> ZONE = TABLE.text("zone", "time zone")
            .byDefault("UTC")
            .range("such as `Europe/Berlin`")
            .help("With `daily-digits`: the time zone in which a new day begins");
    public static final Setting<Integer> STEP = TABLE.number("step", 1, 1_000_000_000)
            .byDefault(1_000)
            .unset("; with `daily-digits`, a thousandth of a day's IDs")
            .help("The minimum segment size. Once the sequence has a row in a database, that row's column `step`"
                    + " applies instead.");
    public static final Setting<String> TABLE_KIND = TABLE.text("table", "name")
            .byDefault("id-generator")
            .range("`id-generator`, `leaf-alloc`, `auto-increment`")
            .help("SQL: the kind of table. If it is not set, a sequence that has only a row in `leaf_alloc` uses that"
                    + " row.");
    public static final Setting<Integer> DATABASES = TABLE.number("databases", 1, 1024)
            .help("SQL, required if `store` names several databases: the maximum number of databases that you will"
                    + " ever use. Never change it.");
    public static final Setting<String> FLOOR = TABLE.text("floor", "URI")
            .unset("required")
            .range("a `store`")
            .help("Redis: a second, durable store that records which IDs Redis may issue. It prevents duplicates if"
                    + " Redis loses its data. Its settings begin with `floor.`, as in `floor.user`. It inherits"
                    + " `schema` and `key-prefix`.");
    public static final Setting<Long> RESERVE = TABLE.largeNumber("reserve", 1, 1_000_000_000_000L)
            .byDefault(1_000_000)
            .unset("; with `daily-digits`, a thousandth of a day's IDs")
            .range("`step` to 1,000,000,000,000")
            .help("Redis: how many IDs are reserved in the `floor` store at once. A restart of Redis leaves at most"
                    + " this many IDs unused.");

    static {
        TABLE.share("", StoreSetting.OF_ALL);
    }

    private SegmentSetting() {}
}
