package io.coordkit.redis.lettuce;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Finds the connections for calls and subscriptions, on one server or in a cluster. Thread-safe. */
interface LettuceTopology {

    /** Returns the commands for scripts. They run on the primary that stores the first key. */
    CompletableFuture<? extends RedisScriptingAsyncCommands<String, String>> scripts();

    /** Returns a connection to each primary. */
    CompletableFuture<List<StatefulRedisConnection<String, String>>> primaries();

    /** See {@link io.coordkit.redis.internal.DirectAccess#primaryOf}. */
    String primaryOf(String key);

    /** Begins to open a connection to this primary that no other call uses. */
    Separate connectTo(String primary);

    /**
     * A connection that is being opened.
     *
     * @param close does not block; must also run if the connection could not be opened
     */
    record Separate(
            CompletableFuture<StatefulRedisConnection<String, String>> connection,
            Supplier<CompletionStage<?>> close) {}

    /**
     * Returns the name of the node where a channel must be subscribed. It changes when another node takes over, or when
     * the connection was replaced.
     */
    String nodeOf(String channel);

    /** Returns the connection for subscriptions at a node. */
    CompletableFuture<StatefulRedisPubSubConnection<String, String>> subscriptionsAt(String node);

    /**
     * Called after a call got no answer, because another node may have taken over.
     *
     * @param limit how long to wait for an answer
     */
    void callFailed(Duration limit);

    /** Called after a replica has rejected a call. Later calls use a new connection. */
    void reachedReplica();

    /**
     * Called about once per second while channels are subscribed.
     *
     * @param limit how long to wait for an answer
     */
    void stillListens(Duration limit);

    boolean isSingleServer();

    boolean isCluster();

    /** The threads and timers of the client. */
    ClientResources resources();

    /** Closes the connections, but not the client. */
    void close();
}
