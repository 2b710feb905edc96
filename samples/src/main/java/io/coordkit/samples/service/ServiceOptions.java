package io.coordkit.samples.service;

import io.coordkit.lock.LockOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that both services have. */
public final class ServiceOptions {
    /** The highest port. */
    public static final int MAX_PORT = 65_535;

    private static final Logger log = LoggerFactory.getLogger(ServiceOptions.class);
    private static final Duration MAX_DURATION = Duration.ofHours(1);

    @Option(
            names = "--lock",
            paramLabel = "STORE",
            converter = LockStoreFlag.class,
            description =
                    "Where the locks are kept: ${COMPLETION-CANDIDATES}. Other processes do not see locks in memory.")
    private LockStore lock = LockStore.REDIS;

    @Option(
            names = "--lock-uri",
            paramLabel = "URI",
            description = "The address of the lock store (default: 127.0.0.1, on the store's usual port).")
    private @Nullable String lockUri;

    @Option(
            names = "--redis",
            paramLabel = "URL",
            description = "The address of Redis for --lock=redis (default: redis://127.0.0.1:6379).")
    private @Nullable String redis;

    @Option(
            names = "--lock-max-ttl",
            paramLabel = "DURATION",
            description = "For --lock=redlock: the longest TTL of any lock on these nodes. It must be the same for all"
                    + " their clients, because a restarted node does not vote for this long.")
    private Duration lockMaxTtl = Duration.ofSeconds(5);

    @Option(
            names = "--bind",
            paramLabel = "HOST",
            description = "The address to listen on. Any but a loopback address needs the variable COORDKIT_SECRET.")
    private String bind = "127.0.0.1";

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = "--child",
            description = "End when standard input ends. The checkout uses this for its services (default: off).")
    private boolean child;

    /**
     * The chosen lock store.
     *
     * @throws StartupException if the options contradict each other
     */
    public LockChoice locks() {
        return LockChoice.of(lock, lockUri, redis);
    }

    /**
     * Returns Coordkit's settings for the locks.
     *
     * @param ttl how long a lock stays held after this process was killed
     * @throws StartupException if the options contradict each other
     */
    public Map<String, String> lockSettings(Duration ttl) {
        Map<String, String> settings = new HashMap<>(Map.of("coordkit.locks.uri", locks().address()));
        LockOptions options = valid("--lock-ttl", () -> LockOptions.DEFAULTS.withTtl(ttl));
        settings.put("coordkit.locks.ttl", options.ttl().toString());
        if (lock == LockStore.REDLOCK) {
            settings.put("coordkit.locks.max-ttl", lockMaxTtl.toString());
        }
        return settings;
    }

    /**
     * Opens the configuration for the server and for channels to other services.
     *
     * @throws StartupException if an option is missing, or a file cannot be read
     */
    public Connection connection(Lifetime lifetime) {
        return connection.open(lifetime, true);
    }

    /** Logs the kind of transactions and the lock store. */
    public void tell(TxKind tx) {
        log.info("Transactions by {}, locks on {}", tx, lock);
    }

    /** The address to listen on. */
    public String bind() {
        return bind;
    }

    /** Whether the process ends with its parent. */
    public boolean child() {
        return child;
    }

    /**
     * Creates an object from the value of an option.
     *
     * @throws StartupException if the value is out of range; the message names the option
     */
    public static <T> T valid(String flag, Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw new StartupException(flag + ": " + e.getMessage(), e);
        }
    }

    /**
     * Checks that a duration is in range.
     *
     * @throws StartupException if it is not longer than zero, or longer than an hour
     */
    public static void checkDuration(String flag, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(MAX_DURATION) > 0) {
            throw new StartupException(
                    flag + " must be longer than zero and at most " + MAX_DURATION + ", was " + value);
        }
    }

    /**
     * Checks the port and the address of {@code --bind}.
     *
     * @throws StartupException if one of them is invalid; the message names the option
     */
    public void checkAddress(int port) {
        checkAddress(bind, port);
    }

    /** As {@link #checkAddress(int)}, for a program with its own {@code --bind}. */
    public static void checkAddress(String bind, int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new StartupException("--port must be from 0 to " + MAX_PORT + ", was " + port);
        }
        if (new InetSocketAddress(bind, port).isUnresolved()) {
            throw new StartupException("--bind must be an address of this machine, was '" + bind + "'");
        }
    }
}
