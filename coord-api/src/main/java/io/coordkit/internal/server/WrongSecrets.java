package io.coordkit.internal.server;

import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.logging.Throttle;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Reports calls that a server rejects because they lack the {@link SharedSecrets}. Logs only one warning in 5 s,
 * because a coordinator without the secret retries its calls. Thread-safe.
 */
public final class WrongSecrets {
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final Logger log;
    private final Throttle warnings;
    private final AtomicLong suppressed = new AtomicLong();

    /** @param ticker returns monotonic nanoseconds */
    public WrongSecrets(Logger log, LongSupplier ticker) {
        this.log = log;
        this.warnings = new Throttle(QUIET, ticker);
    }

    /**
     * Reports one rejected call, and returns the explanation for its sender.
     *
     * @param call names the call in the log
     * @param peer the address of the sender
     * @param hasSecret whether the call has a secret at all
     */
    public String report(String call, Object peer, boolean hasSecret) {
        String problem = hasSecret ? "the call has a wrong secret" : "the call has no secret";
        if (!warnings.tryPass()) {
            suppressed.incrementAndGet();
        } else {
            log.warn(
                    "{} from {} was refused, and {} more calls since the last warning: {}. If that is your coordinator"
                            + " or participant, give both sides the same secret. It repeats the call until then",
                    call,
                    peer,
                    suppressed.getAndSet(0),
                    problem);
        }
        return problem + ": give both sides the same secret, or let the server accept both";
    }
}
