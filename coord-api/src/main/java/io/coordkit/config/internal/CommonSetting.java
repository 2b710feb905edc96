package io.coordkit.config.internal;

/** The settings that apply to all components, and the type of IDs. */
public final class CommonSetting {
    public static final SettingTable TABLE = new SettingTable("coordkit.");

    public static final Setting<String> NAME = TABLE.identifier("name")
            .help("The name of the service, as with `CoordkitSetup.name`. All processes of a service have the"
                    + " same name.");
    public static final Setting<String> SCHEMA = TABLE.text("schema")
            .unset("where the connection finds the tables")
            .range("an existing schema")
            .help("The [schema](../production/databases.md#the-schema-of-the-tables) of all of Coordkit's tables in"
                    + " SQL databases. Each component can set another one.");
    public static final Setting<String> KEY_PREFIX = TABLE.text("key-prefix")
            .range("up to 100 letters, digits and `_ . - : /`")
            .help("The [prefix](../production/stores.md#sharing-a-store) of all of Coordkit's keys in Redis, etcd and"
                    + " ZooKeeper. Each component can set another one.");

    public static final Setting<Integer> POOL_SIZE = TABLE.number("pool-size", 1)
            .unset("read from the pool")
            .help("The maximum size of your [pool](../production/pools.md#the-size-of-the-pool). It applies only if"
                    + " Coordkit cannot detect the size.");
    public static final Setting<Boolean> REQUIRE_SERVER = TABLE.flag("require-server", true)
            .help("Whether a service that calls remote participants fails at startup if it has no server for their"
                    + " [outcome queries](../guides/other-services.md#outcome-queries).");
    public static final Setting<Boolean> REQUIRE_DURABLE = TABLE.flag("require-durable", true)
            .help(
                    "Whether the startup fails if a crash of a SQL server can"
                            + " [lose commits](../production/databases.md#durable-commits). With `false`, Coordkit only warns.");

    static final SettingTable IDS = new SettingTable("coordkit.ids.<tag>.");
    public static final Setting<String> ID_TYPE = IDS.text("type", "name")
            .unset("required")
            .range("`segment`, `snowflake`")
            .help("The [kind of generator](../guides/ids.md)");

    private CommonSetting() {}
}
