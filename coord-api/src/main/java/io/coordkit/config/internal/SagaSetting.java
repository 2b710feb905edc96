package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of sagas. */
public final class SagaSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.sagas.");

    public static final Setting<String> DATABASE = TABLE.text("database", "URI")
            .unset("required")
            .range("`jdbc:…`")
            .help("The database of the [sagas](../guides/sagas.md). Local steps write to it too.");
    public static final Setting<String> PARTICIPANTS = TABLE.text("participants.<name>", "URI")
            .range("as for TCC participants")
            .help("A [participant](../guides/saga-participants.md) that remote steps call. `app:name` can name a"
                    + " `SagaEndpoint`.");
    public static final Setting<Duration> LEASE = TABLE.duration("lease", "15s", "1s", "1h")
            .help("How long after a dead process's last lease renewal other processes take over its sagas");
    public static final Setting<Duration> POLL_INTERVAL = TABLE.duration("poll-interval", "1s", "10ms", "1h")
            .help("How often this process polls for sagas that other processes have left to it");
    public static final Setting<Duration> CALL_TIMEOUT = TABLE.duration("call-timeout", "5s", "1ms", "1h")
            .help("The timeout of a remote step's call, after which it is retried. It doubles at each expiry, up to 8"
                    + " times this value.");
    public static final Setting<Duration> RETENTION = TABLE.duration("retention", "7d", "1s", "3650d")
            .help("How long a finished saga stays stored. Its ID cannot be used for a new saga during this time. The"
                    + " shortest retention of all processes applies.");
    public static final Setting<Duration> RETRY_FIRST =
            TABLE.duration("retry-first", "100ms", "1ms", "1h").help("The backoff after the first failed call");
    public static final Setting<Duration> RETRY_MAX = TABLE.duration("retry-max", "1m", "1ms", "1h")
            .range("`retry-first` to `1h`")
            .help("The maximum backoff between retries");
    public static final Setting<Integer> MAX_ATTEMPTS = TABLE.number("max-attempts", 1)
            .byDefault(200)
            .help("After how many consecutive failures a saga [needs attention](../production/runbook.md#sagas)");
    public static final Setting<Integer> THREADS = TABLE.number("threads", 1, 1_000)
            .byDefault(8)
            .help("How many local steps this process runs at once, each with a connection. Unless you set it, the"
                    + " steps share the [connection budget](../production/pools.md#the-connection-budget).");
    public static final Setting<Integer> PERMITS = TABLE.number("permits", 1, 1_000)
            .byDefault(16)
            .help("The concurrency limit for each participant and each external step in this process. Unless you set"
                    + " it, the limit grows while calls hang.");
    public static final Setting<String> OTHER_SERVICES = TABLE.text("other-services", "text")
            .unset("`refuse`")
            .range("`share`, `refuse`")
            .help("What this process does if a [service with another name](../production/service-names.md) has the"
                    + " same saga on these tables");

    static {
        TABLE.share("", StoreSetting.OF_DATABASES);
        TABLE.share("endpoints.", TccSetting.OF_ENDPOINTS);
    }

    private SagaSetting() {}
}
