package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of segment ids. Those from {@link #STEP} on belong to the store, so a floor store has them too. */
public final class SegmentSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.ids.<tag>.");

    public static final Setting<String> STORE = TABLE.text("store", "URI")
            .unset("required")
            .range("`jdbc:…`, the URIs of `lock-redis`, `etcd://…`, `etcds://…`")
            .help("The store that allocates ranges of ids. For several databases, write their JDBC URLs with"
                    + " spaces between them. If one is removed for ever, write `-` in its place.");
    public static final Setting<String> JDBC_URL = TABLE.text("jdbc-url", "URI").help("Another name for `store`");
    public static final Setting<String> MODE = TABLE.text("mode", "name")
            .byDefault("strict")
            .range("`strict`, `striped`")
            .help("With `strict`, ids ascend in the whole process. `striped` is faster, but ids ascend only"
                    + " within each thread. Several databases need `striped`.");
    public static final Setting<Duration> RUNWAY = TABLE.duration("runway", "1m", "0s", "1d")
            .help("How far ahead ids are fetched, to bridge an outage of the store");
    public static final Setting<Integer> MAX_STEP = TABLE.number("max-step", 1, 1_000_000_000)
            .byDefault(1_000_000)
            .help("The largest number of ids to fetch at once");
    public static final Setting<Duration> PATIENCE = TABLE.duration("patience", "10s", "1ms", "1h")
            .help("If all fetched ids are used up: how long a caller waits for new ones before it gets an exception");
    public static final Setting<Integer> DAILY_DIGITS = TABLE.number("daily-digits", 1, 10)
            .help("Ids start again each day, as the date and this many digits. With 6, an id looks like"
                    + " 20261125000001.");
    public static final Setting<String> ZONE = TABLE.text("zone", "time zone")
            .byDefault("UTC")
            .range("such as `Europe/Berlin`")
            .help("With `daily-digits`: the time zone in which a new day begins");
    public static final Setting<Integer> STEP = TABLE.number("step", 1, 1_000_000_000)
            .byDefault(1_000)
            .unset("; with `daily-digits`, a thousandth of a day's ids")
            .help("The smallest number of ids to fetch at once. Once the tag has a row in a database, its column"
                    + " `step` applies instead.");
    public static final Setting<String> TABLE_KIND = TABLE.text("table", "name")
            .byDefault("id-generator")
            .range("`id-generator`, `leaf-alloc`, `auto-increment`")
            .help("SQL: the kind of table");
    public static final Setting<Integer> DATABASES = TABLE.number("databases", 1, 1024)
            .help("SQL, required if `store` names several databases: the largest number of databases that you"
                    + " will ever use. Never change it.");
    public static final Setting<String> FLOOR = TABLE.text("floor", "URI")
            .unset("required")
            .range("a `store`")
            .help("Redis: a second, durable store that records which ids Redis may issue. So no id repeats if"
                    + " Redis loses its data. Its settings begin with `floor.`, as in `floor.user`. It inherits"
                    + " `schema` and `key-prefix`.");
    public static final Setting<Long> RESERVE = TABLE.largeNumber("reserve", 1, 1_000_000_000_000L)
            .byDefault(1_000_000)
            .unset("; with `daily-digits`, a thousandth of a day's ids")
            .range("`step` to 1,000,000,000,000")
            .help("Redis: how many ids are reserved in the `floor` store at once. A restart of Redis leaves at"
                    + " most this many ids unused.");

    static {
        TABLE.share("", StoreSetting.OF_ALL);
    }

    private SegmentSetting() {}
}
