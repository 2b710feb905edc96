package io.coordkit.config.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The settings of participants. */
public final class ParticipantSetting {
    public static final SettingTable TABLE = new SettingTable("coordkit.participants.");

    public static final Duration MAX_SAGA_RETENTION = Duration.ofDays(3660);

    public static final Setting<Integer> THREADS = TABLE.number("threads", 1)
            .byDefault(8)
            .help("How many steps of one participant run at once, each with a connection. Unless you set it, the"
                    + " steps share the [connection budget](../production/pools.md#the-connection-budget).");
    public static final Setting<Duration> RESERVATION_TTL = TABLE.duration("reservation-ttl", "10s", "10ms", "1d")
            .help("How long after a try a participant sends an outcome query, if the reservation is still open");
    public static final Setting<Duration> RETENTION = TABLE.duration("retention", "8d", "1m", null)
            .help("How long participants keep their guard rows, which make retried calls idempotent. It must be"
                    + " longer than the `retention` of all coordinators. If you raise `coordkit.tcc.retention` in the"
                    + " same service, the default is one day more. Participants of sagas accept `10m` to `3660d`.");
    public static final Setting<String> LOG_URL = TABLE.text("logs.<name>.url", "URI")
            .range("as for TCC participants, or `app:name` of a `Tcc` or `InquiryEndpoint`")
            .help("Where participants send outcome queries for this transaction log");

    static {
        TABLE.share("logs.<name>.", List.of(TccSetting.SECRET, TccSetting.CA, TccSetting.CERTIFICATE, TccSetting.KEY));
        TABLE.share("", List.of(StoreSetting.SCHEMA));
    }

    private ParticipantSetting() {}

    /** Returns a retention that outlasts the log's, or empty if the default does. A retry would otherwise run again. */
    public static Optional<Duration> retentionAbove(Duration ofLog) {
        Duration longer = Collections.min(List.of(ofLog.plusDays(1), MAX_SAGA_RETENTION));
        return longer.compareTo(RETENTION.byDefault()) > 0 ? Optional.of(longer) : Optional.empty();
    }
}
