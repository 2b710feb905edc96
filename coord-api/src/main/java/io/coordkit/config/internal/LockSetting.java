package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of locks on any store. */
public final class LockSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.locks.");

    public static final Setting<String> URI = TABLE.text("uri", "URI")
            .unset("required")
            .range("[below](#lock-stores)")
            .help("The store of the locks");
    public static final Setting<Duration> TTL = TABLE.duration("ttl", "30s", "100ms", "1d")
            .help("How long the store keeps a lock after its last renewal. The watchdog renews after each third of"
                    + " this time.");
    public static final Setting<Integer> HAND_OVERS = TABLE.number("hand-overs", 0, 1023)
            .byDefault(64)
            .help("How many times in a row the threads of one process may hand a lock over without releasing it"
                    + " in the store. More is faster, but other processes wait longer.");
    public static final Setting<Integer> LEASED_REQUESTS = TABLE.number("leased-requests", 1, 256)
            .byDefault(8)
            .help("How many of a process's waiters with a lease may be in the store's queue of one mutex. More gives"
                    + " them more turns, and other processes wait longer.");
    public static final Setting<Boolean> FAIR = TABLE.flag("fair", false)
            .help("etcd, ZooKeeper and memory: whether locks are fair, so that all waiters acquire them in FIFO"
                    + " order. `true` turns off `hand-overs`.");
    public static final Setting<Boolean> LAZY = TABLE.flag("lazy", false)
            .help("Whether the application starts even if the lock store is unreachable. Coordkit then connects at"
                    + " the first lock request.");
    public static final Setting<String> REQUIRE = TABLE.text("require", "list")
            .range("[guarantees](lock-stores.md#guarantees), separated by commas")
            .help("Startup fails if the store lacks one of these guarantees, for example `FENCED,"
                    + " SURVIVES_NODE_LOSS`.");

    private LockSetting() {}
}
