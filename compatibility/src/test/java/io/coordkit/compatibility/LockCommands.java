package io.coordkit.compatibility;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A process that uses locks as its standard input says. It calls only methods that the last release has. Each line is
 * {@code NUMBER URI NAME COMMAND}, and runs on a thread of its own. The answer goes to the file with that number.
 */
final class LockCommands {
    /** Short, because a holder learns of a forced release at its next renewal. */
    static final Duration TTL = Duration.ofSeconds(6);

    /** Longer than the tests wait for a lock that should be free, and within Redlock's limit. */
    static final Duration LONG_LEASE = Duration.ofSeconds(29);

    static final Duration MINIMUM = Duration.ofSeconds(2);
    static final Duration MAX_WAIT = Duration.ofMinutes(1);
    static final String REASON = "its process hangs";
    static final String NONE = "none";

    enum Command {
        /** Answers with the token, as do the next three. */
        ACQUIRE,
        TRY_ACQUIRE,
        LEASE,
        /** Closes the hold at once. */
        LEASE_WITH_MINIMUM,
        IS_HELD,
        /** Answers with the holder's least token, as do the next two. */
        INSPECT,
        FORCE_RELEASE,
        FORCE_RELEASE_IMMEDIATELY
    }

    private final Map<String, LockClient> clients = new ConcurrentHashMap<>();
    private final Map<String, Hold> holds = new ConcurrentHashMap<>();

    private LockCommands() {}

    /** The argument is the directory for the answers. */
    public static void main(String[] arguments) throws IOException {
        LockCommands process = new LockCommands();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            new Thread(() -> write(Path.of(arguments[0], words[0]), process.answer(words[1], words[2], words[3])))
                    .start();
        }
        System.exit(0);
    }

    static LockClient open(String uri) {
        return Patiently.open(() ->
                Locks.open(uri, new Settings("", Map.of("ttl", TTL.toString())), CoordObserver.NONE));
    }

    private String answer(String uri, String name, String command) {
        try {
            return run(clients.computeIfAbsent(uri, LockCommands::open), name, Command.valueOf(command));
        } catch (InterruptedException | RuntimeException e) {
            return e.toString();
        }
    }

    private String run(LockClient locks, String name, Command command) throws InterruptedException {
        return switch (command) {
            case ACQUIRE -> keep(locks.mutex(name).acquire(MAX_WAIT));
            case TRY_ACQUIRE -> locks.mutex(name).tryAcquire().map(this::keep).orElse(NONE);
            case LEASE -> keep(locks.mutex(name).withLease(LONG_LEASE).acquire(MAX_WAIT));
            case LEASE_WITH_MINIMUM -> {
                try (Hold hold =
                        locks.mutex(name).withLease(MINIMUM, LONG_LEASE).acquire(MAX_WAIT)) {
                    yield keep(hold);
                }
            }
            case IS_HELD ->
                Boolean.toString(Objects.requireNonNull(holds.get(name)).isHeld());
            case INSPECT -> token(locks.admin().inspect(name));
            case FORCE_RELEASE -> token(locks.admin().forceRelease(name, REASON));
            case FORCE_RELEASE_IMMEDIATELY -> token(locks.admin().forceReleaseImmediately(name, REASON));
        };
    }

    private String keep(Hold hold) {
        holds.put(hold.name(), hold);
        return Long.toString(hold.token());
    }

    private static String token(Optional<LockStatus> status) {
        return status.map(held -> Long.toString(held.leastToken())).orElse(NONE);
    }

    static void write(Path file, String answer) {
        try {
            Files.move(Files.writeString(Path.of(file + ".part"), answer), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
