package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of Snowflake ids. */
public final class SnowflakeSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.ids.<tag>.");

    public static final Setting<String> WORKER_STORE = TABLE.text("worker-store", "URI")
            .range("`jdbc:…`, the URIs of `lock-redis`, `etcd://…`, `etcds://…`, `zk://…`, `zks://…`")
            .help("The store from which each generator leases its own [worker"
                    + " number](../how-it-works/worker-numbers.md)");
    public static final Setting<String> WORKER = TABLE.text("worker", "number or `ordinal`")
            .range("0 to 1023 in the default layout")
            .help("A [fixed worker number](../how-it-works/worker-numbers.md#fixed-worker-numbers). `ordinal`"
                    + " takes the number at the end of the pod's name in a Kubernetes StatefulSet.");
    public static final Setting<Integer> DATACENTER = TABLE.number("datacenter")
            .range("as the layout allows")
            .help("For a fixed `worker` and a layout with datacenters: the number of the datacenter. `worker` is"
                    + " then the number of the machine in that datacenter.");
    public static final Setting<String> LAYOUT = TABLE.text("layout")
            .byDefault("41/10/12")
            .range("`default`, `twitter`, `seconds`, `javascript`, or bits")
            .help("How many bits of an id hold the time, the worker number and the counter. `41/5/5/12` splits"
                    + " the worker number into 5 bits for the datacenter and 5 for the machine. `28/22/13s` counts"
                    + " time in seconds.");
    public static final Setting<String> EPOCH = TABLE.text("epoch", "instant")
            .byDefault("2024-01-01T00:00:00Z")
            .range("1970 or later, in whole units of the layout")
            .help("Ids contain the time that has passed since this instant.");
    public static final Setting<Duration> WINDOW = TABLE.duration("window", "10s", "100ms", "1h")
            .help("How far ahead the worker store reserves times for a generator. If the store is down for"
                    + " longer, no ids are issued.");
    public static final Setting<Duration> BORROW = TABLE.duration("borrow", "0s", "0s", "1h")
            .help("How far the time in ids may be ahead of the clock if many ids are needed at once. More than 0"
                    + " needs a worker store.");
    public static final Setting<Duration> PATIENCE = TABLE.duration("patience", "1s", "1ms", "1h")
            .help("How long a caller waits for an id, if the clock stands still or the worker store is late,"
                    + " before it gets an exception");
    public static final Setting<Duration> HORIZON = TABLE.duration("horizon", "365d", "0s", null)
            .help("Each layout has new ids only for a limited time after the `epoch`. If less than this duration"
                    + " is left, the generator does not start.");

    static {
        TABLE.share("worker-", StoreSetting.OF_ALL);
    }

    private SnowflakeSetting() {}
}
