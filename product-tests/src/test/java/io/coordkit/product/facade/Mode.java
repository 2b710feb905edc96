package io.coordkit.product.facade;

import java.time.Duration;
import java.util.Map;

/** How carefully the bank is set up. */
enum Mode {
    /** Default settings, and no fence. */
    NAIVE(Duration.ofSeconds(30), Map.of()),

    /** For a time with faults: a fence, and short timeouts, so that each fault is over in seconds. */
    FENCED(
            Duration.ofSeconds(3),
            Map.of(
                    "coordkit.locks.ttl", "3s",
                    "coordkit.ids.reference.window", "3s",
                    "coordkit.ids.line.runway", "500ms",
                    "coordkit.tcc.lease", "3s",
                    "coordkit.two-phase.lease", "3s",
                    "coordkit.two-phase.scan-every", "1s",
                    "coordkit.participants.reservation-ttl", "3s"));

    /** Of those locks that have a lease. */
    final Duration lease;

    @SuppressWarnings("ImmutableEnumChecker") // from Map.of
    final Map<String, String> settings;

    Mode(Duration lease, Map<String, String> settings) {
        this.lease = lease;
        this.settings = settings;
    }

    /** Under faults, a JDBC URL gets the timeouts that the manual requires. */
    String adapt(String url) {
        if (this == NAIVE) {
            return url;
        }
        return url.startsWith("jdbc:postgresql:")
                ? url + "&socketTimeout=30&options=-c%20lock_timeout=3s"
                : url + "&socketTimeout=30000&sessionVariables=innodb_lock_wait_timeout=3";
    }
}
