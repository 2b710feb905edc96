package io.coordkit.redis.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.RedisAccess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Everything that Coordkit needs from a client library for Redis. There is one implementation for each library.
 *
 * <p>If a call fails, the failure is a {@link io.coordkit.BackendUnreachableException}. Its message is the reason in
 * one short line, and its cause is the exception of the client library. Thread-safe.
 */
public interface RedisConnection extends RedisAccess {
    /** How long {@link #replaceSilent} waits for an answer. */
    Duration PING_LIMIT = Duration.ofMillis(1_500);

    /**
     * Runs a script on the primary that stores the first key.
     *
     * @param script the text of the script, or its digest
     * @return the reply, which contains numbers and texts
     */
    CompletionStage<List<Object>> eval(ScriptForm form, String script, List<String> keys, List<String> arguments);

    /** How a call names the script to run. */
    enum ScriptForm {
        /** By its whole text. */
        TEXT,
        /** By its SHA-1 digest. The server answers {@code NOSCRIPT} if it does not know the script. */
        DIGEST
    }

    /**
     * Returns what each primary reports with the command {@code INFO} about its version and its memory settings. The
     * values are empty if the server rejects the command. The command is sent directly, because a server may reject
     * it inside scripts.
     */
    CompletionStage<List<RedisInfo>> infoOfPrimaries();

    /**
     * Returns all default sections of {@code INFO} from each primary, and one value of {@code CONFIG GET} as a further
     * field. Whatever the server refuses to tell is missing.
     */
    CompletionStage<List<RedisInfo>> reportOfPrimaries(String setting);

    /** Returns the keys on all primaries that match the pattern. A key can appear twice. Blocks while it is read. */
    Stream<String> scan(String pattern);

    /**
     * Continues a scan of all primaries with one command. A key can appear twice.
     *
     * @param count about how many keys to compare with the pattern
     */
    CompletionStage<ScanStep> scan(String pattern, ScanPosition from, int count);

    /**
     * Subscribes to a channel. In a cluster, this happens at the primary that also runs scripts on keys with the same
     * hash tag. After a failover or a lost connection, the subscription is restored.
     *
     * @param messages receives each message
     * @param subscribed is called when the subscription is restored, because messages may have been lost before
     * @return completes when the client is subscribed
     */
    CompletionStage<Void> subscribe(String channel, Consumer<String> messages, Runnable subscribed);

    /** Ends the subscription to a channel. Does not wait. */
    void unsubscribe(String channel);

    /**
     * Sends {@code PING} over the connections, and replaces those that do not answer in time. Leaves alone a connection
     * on which the application waits for an answer. Does not block.
     */
    void replaceSilent();

    /**
     * Whether a server normally carries out calls in the order in which they are made, because they share a connection.
     */
    boolean keepsOrder();

    /** Whether this is one server without failover. */
    boolean isSingleServer();

    /** Whether this is a cluster, where each primary stores only some of the keys. */
    boolean isCluster();

    /**
     * Whether subscriptions are always at primaries. A server counts only the listeners that are connected to it. So if
     * clients subscribe at replicas, a script on the primary cannot know whether a client still listens.
     */
    boolean subscribesAtPrimaries();

    /** Returns the name that a key or a channel has in Redis. The client library may be set up to change names. */
    String nameInRedis(String name);

    /** Returns the URI of the server without user and password, if this is a single server and the URI is known. */
    Optional<String> address();

    /**
     * Returns the means to open separate connections to primaries.
     *
     * @throws ConfigurationException if this client cannot open them
     */
    DirectAccess direct();

    /** Returns the connection behind the public type. */
    static RedisConnection of(RedisAccess access) {
        if (access instanceof RedisConnection connection) {
            return connection;
        }
        throw new IllegalArgumentException("RedisAccess must come from Coordkit, was " + access.getClass());
    }
}
