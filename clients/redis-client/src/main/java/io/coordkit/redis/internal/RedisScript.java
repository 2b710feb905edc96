package io.coordkit.redis.internal;

import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A Lua script that can be retried safely. A call sends only the digest of the script. The full text is sent only if
 * the server does not know the script yet. Immutable.
 */
public final class RedisScript {
    private final String text;
    private final String digest;

    private RedisScript(String text) {
        this.text = text;
        try {
            byte[] bytes = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
            this.digest = HexFormat.of().formatHex(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-1", e);
        }
    }

    /** Reads the files {@code name.lua} from the package of {@code home}, and joins them into one script. */
    public static RedisScript load(Class<?> home, String... names) {
        return new RedisScript(
                Arrays.stream(names).map(name -> read(home, name)).collect(Collectors.joining()));
    }

    /** Returns this script, followed by another one that may call its functions. */
    public RedisScript followedBy(RedisScript next) {
        return new RedisScript(text + next.text);
    }

    private static String read(Class<?> home, String name) {
        try (InputStream in = home.getResourceAsStream(name + ".lua")) {
            if (in == null) {
                throw new IllegalStateException("Script " + name + ".lua is missing from the jar");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The full text, for {@link ScriptForm#TEXT}. */
    public String text() {
        return text;
    }

    /** The text or the digest. */
    String in(ScriptForm form) {
        return form == ScriptForm.TEXT ? text : digest;
    }

    /** Runs the script on the primary that stores the first key. */
    public CompletionStage<List<Object>> run(RedisConnection redis, List<String> keys, List<String> arguments) {
        return redis.eval(ScriptForm.DIGEST, digest, keys, arguments)
                .exceptionallyCompose(failure -> RedisFailure.isUnknownScript(failure)
                        ? redis.eval(ScriptForm.TEXT, text, keys, arguments)
                        : CompletableFuture.failedStage(failure));
    }
}
