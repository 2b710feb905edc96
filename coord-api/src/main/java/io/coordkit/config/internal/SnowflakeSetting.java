package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of Snowflake IDs. */
public final class SnowflakeSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.ids.<tag>.");

    public static final Setting<String> WORKER_STORE = TABLE.text("worker-store", "URI")
            .range("`jdbc:…`, the URIs of `lock-redis`, `etcd://…`, `etcds://…`, `zk://…`, `zks://…`")
            .help("The store from which each generator leases its own [worker ID](../how-it-works/worker-numbers.md)");
    public static final Setting<String> WORKER = TABLE.text("worker", "number or `ordinal`")
            .range("0 to 1023 in the default layout")
            .help("A [fixed worker ID](../how-it-works/worker-numbers.md#fixed-worker-ids). `ordinal` takes the"
                    + " number at the end of the pod's name in a Kubernetes StatefulSet.");
    public static final Setting<Integer> DATACENTER = TABLE.number("datacenter")
            .range("as the layout allows")
            .help("For a fixed `worker` and a layout with datacenters: the datacenter ID. `worker` is then the"
                    + " machine ID within that datacenter.");
    public static final Setting<String> LAYOUT = TABLE.text("layout")
            .byDefault("41/10/12")
            .range("`default`, `twitter`, `seconds`, `javascript`, or bits")
            .help("How many bits of an ID hold the timestamp, the worker ID and the counter. `41/5/5/12` splits the"
                    + " worker ID into 5 bits for the datacenter and 5 for the machine. `28/22/13s` counts time in"
                    + " seconds.");
    public static final Setting<String> EPOCH = TABLE.text("epoch", "instant")
            .byDefault("2024-01-01T00:00:00Z")
            .range("1970 or later, in whole units of the layout")
            .help("The instant from which the timestamps in IDs count");
    public static final Setting<Duration> WINDOW = TABLE.duration("window", "10s", "100ms", "1h")
            .help("How far ahead the worker store reserves timestamps for a generator. If the store is down for"
                    + " longer, no IDs are issued.");
    public static final Setting<Duration> BORROW = TABLE.duration("borrow", "0s", "0s", "1h")
            .help("How far timestamps may run ahead of the clock during a burst. More than 0 needs a worker store.");
    public static final Setting<Duration> PATIENCE = TABLE.duration("patience", "1s", "1ms", "1h")
            .help("The caller's timeout for an ID, if the clock stalls or the worker store is slow");
    public static final Setting<Duration> HORIZON = TABLE.duration("horizon", "365d", "0s", null)
            .help("The generator fails at startup if the layout's timestamp bits would overflow within this time.");

    static {
        TABLE.share("worker-", StoreSetting.OF_ALL);
    }

    private SnowflakeSetting() {}
}
