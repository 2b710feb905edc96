package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.redis.internal.RedisFailure;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Releases one lock by force. */
@Command(
        name = "release",
        description = {
            "Force the release of a lock.",
            "The holder loses the lock within a third of its TTL, and is told your name and reason."
                    + " The next client acquires the lock only after that, or when the lock expires."
        })
final class LockReleaseCommand implements Subcommand {
    /** The words for a missing right differ between the versions of Redis, and inside a script. */
    private static final Pattern NO_RIGHT_IN_REDIS = Pattern.compile("NOPERM|ACL failure|user executing the script");

    @Mixin
    final LockNameOptions lock = new LockNameOptions();

    @Option(names = "--reason", required = true, paramLabel = "TEXT", description = "Why you release the lock.")
    String reason = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The fencing token that 'lock show' printed. If the lock has a new holder by now,"
                    + " nothing happens, and the exit code is 4. Readers share a token, so later readers lose"
                    + " the lock too.")
    @Nullable
    Long token;

    @Option(
            names = "--now",
            description = "Let the next client acquire the lock at once. The old holder keeps running for up to a"
                    + " third of its TTL. During that time, only fencing tokens protect the data.")
    boolean now;

    @Override
    public int run(CommandContext call) throws InterruptedException {
        LockSection locks = LockNameOptions.section(call);
        String action = now ? LockSection.RELEASE_NOW : LockSection.RELEASE;
        String seen = token == null ? "" : token.toString();
        try {
            return call.printer().act(locks, new ActionRequest(action, lock.key(locks), seen, call.operator(), reason));
        } catch (CoordException e) {
            String refusal = refusal(e).orElseThrow(() -> e);
            throw new ConfigurationException(
                    "The store has refused to release lock '" + LogText.excerpt(SecretMasking.hide(lock.name))
                            + "' for this reason: " + refusal
                            + ". Use the primary server, and an account that may write",
                    e);
        }
    }

    /** Returns the store's words if it forbids the write. The library reports this as an unreachable store. */
    private static Optional<String> refusal(CoordException failure) {
        return SqlFailureKind.of(failure).isForbidden()
                ? Optional.of(SqlFailureKind.reason(failure))
                : Optional.ofNullable(failure.getCause())
                        .map(RedisFailure::reason)
                        .filter(NO_RIGHT_IN_REDIS.asPredicate());
    }
}
