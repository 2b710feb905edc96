package io.coordkit.config.internal;

import java.time.Duration;

/** The settings of the outbox and the inboxes. */
public final class OutboxSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.outbox.");

    public static final Setting<String> DATABASE = TABLE.text("database", "URI")
            .unset("required")
            .range("`jdbc:…`")
            .help("The application's own database, for the [outbox and the inboxes](../guides/messages.md)");
    public static final Setting<String> DESTINATIONS = TABLE.text("destinations.<name>", "URI")
            .range("as for TCC participants, or `kafka:…`")
            .help("A service or a [Kafka topic](../guides/kafka.md) to which this process delivers. `app:name`"
                    + " can name a `Destination`.");
    public static final Setting<Duration> POLL_INTERVAL = TABLE.duration("poll-interval", "500ms", "10ms", "1d")
            .help("How often this process polls for each destination's messages");
    public static final Setting<Duration> LEASE = TABLE.duration("lease", "30s", "1s", "1d")
            .help("If a process dies: how long its claimed messages wait until other processes deliver them");
    public static final Setting<Duration> CALL_TIMEOUT = TABLE.duration("call-timeout", "30s", "10ms", "1d")
            .help("The timeout of a delivery, after which it is interrupted and retried. It doubles at each expiry,"
                    + " up to 8 times this value. For Kafka and [futures](messages.md#open-futures), the first expiry"
                    + " only logs a warning.");
    public static final Setting<Duration> RETRY_FIRST =
            TABLE.duration("retry-first", "1s", "10ms", "1d").help("The backoff after the first failed delivery");
    public static final Setting<Duration> RETRY_MAX =
            TABLE.duration("retry-max", "1m", "10ms", "1d").help("The maximum backoff between retries");
    public static final Setting<Integer> CONCURRENCY = TABLE.number("concurrency", 1, 256)
            .byDefault(8)
            .help("The concurrency limit for each destination in this process. If you set it, unacknowledged Kafka"
                    + " records and futures count too. Otherwise, the limit [adapts to the pool and to calls that"
                    + " hang](../production/pools.md).");
    public static final Setting<Duration> INBOX_RETENTION = TABLE.duration("inbox-retention", "7d", "1s", "36500d")
            .help("How long an inbox remembers a message ID, to skip duplicates");
    public static final Setting<String> OTHER_SERVICES = TABLE.text("other-services", "text")
            .unset("`refuse`")
            .range("`share`, `refuse`")
            .help("What this process does if a [service with another name](../production/service-names.md) has the"
                    + " same destination on these tables");

    static {
        TABLE.share("", StoreSetting.OF_DATABASES);
        TABLE.share("endpoints.", TccSetting.OF_ENDPOINTS);
    }

    private OutboxSetting() {}
}
