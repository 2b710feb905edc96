package io.coordkit.redis.internal;

import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out at the start whether Redis allows the commands of a module. It calls them as the module does: inside a
 * script that has one of the module's keys. Immutable.
 */
public final class CommandCheck {
    private static final Logger log = LoggerFactory.getLogger(CommandCheck.class);

    /** Other errors say nothing about rights. For example, a server may be full or lack replicas for a while. */
    private static final Pattern FORBIDDEN = Pattern.compile(
            "(?i)NOPERM|ACL failure|can't run|(?<!OOM command )not allowed|not supported|unsupported|unknown .*command");

    private final RedisScript script = RedisScript.load(CommandCheck.class, "try-commands");
    private final String subject;
    private final List<ScriptCommand> essential;
    private final List<ScriptCommand> all;

    /**
     * @param subject what the module provides, such as "locks"
     * @param essential the commands that even the simplest use needs. At least one of them writes
     * @param further the commands that only some uses need
     */
    public CommandCheck(String subject, List<ScriptCommand> essential, List<ScriptCommand> further) {
        this.subject = subject;
        this.essential = List.copyOf(essential);
        this.all = Stream.concat(essential.stream(), further.stream()).toList();
    }

    /**
     * Returns the commands that Redis rejects. The script runs by its text and by its digest, because modules need
     * both.
     *
     * @param key a key that the calls in {@link ScriptCommand} do not change
     */
    public CompletionStage<Set<ScriptCommand>> refused(RedisConnection redis, String key) {
        List<String> trials = all.stream().map(ScriptCommand::trial).toList();
        return redis.eval(ScriptForm.TEXT, script.text(), List.of(key), List.of())
                .thenCompose(loaded -> script.run(redis, List.of(key), trials))
                .thenApply(errors -> {
                    Set<ScriptCommand> refused = EnumSet.noneOf(ScriptCommand.class);
                    for (int i = 0; i < all.size(); i++) {
                        if (FORBIDDEN.matcher(String.valueOf(errors.get(i))).find()) {
                            refused.add(all.get(i));
                        }
                    }
                    return refused;
                })
                .exceptionallyCompose(failure -> {
                    if (!RedisFailure.isRefusedKey(RedisFailure.reason(failure))) {
                        return CompletableFuture.failedStage(failure);
                    }
                    log.warn(
                            "This Redis user may not use the key '{}', so its rights are not checked. If calls for {}"
                                    + " fail, allow it all keys with that prefix",
                            redis.nameInRedis(key),
                            subject);
                    return CompletableFuture.completedStage(Set.of());
                });
    }

    /**
     * Returns the reason to fail at startup, if no use of the module can work. If some uses can, it only logs. For
     * example, operators inspect locks with an account that may not write at all.
     */
    public Optional<String> judge(Set<ScriptCommand> refused) {
        if (refused.isEmpty()) {
            return Optional.empty();
        }
        String remedy = "Give this user the rights "
                + refused.stream()
                        .map(command -> "+" + command.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(" "))
                + ", or use a server that allows these commands";
        boolean readOnly = all.stream().filter(ScriptCommand::writes).allMatch(refused::contains);
        if (essential.stream().filter(refused::contains).anyMatch(command -> !readOnly || !command.writes())) {
            return Optional.of(
                    "Redis refuses " + refused + " inside scripts, so " + subject + " cannot work. " + remedy);
        }
        if (readOnly) {
            log.info("This Redis user may not write, so it can only inspect {}", subject);
        } else {
            log.warn("Redis refuses {} inside scripts, so some calls for {} will fail. {}", refused, subject, remedy);
        }
        return Optional.empty();
    }
}
