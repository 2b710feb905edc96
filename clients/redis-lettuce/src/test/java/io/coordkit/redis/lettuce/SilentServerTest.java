package io.coordkit.redis.lettuce;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.redis.internal.ConnectionOptions.Limits;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.SocketAddressResolver;
import java.lang.ref.WeakReference;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections to a server that does not answer any more. */
@Tag("platform")
class SilentServerTest {
    private static final Duration LIMIT = ofMillis(500);
    private static final Duration MAX_WAIT = ofSeconds(30);

    /** Names the server to which the client connects, as sentinels do. */
    private static final class Primary extends SocketAddressResolver {
        private volatile RedisURI uri;

        Primary(String address) {
            uri = RedisURI.create("redis://" + address);
        }

        @Override
        public SocketAddress resolve(RedisURI ignored) {
            return super.resolve(uri);
        }
    }

    private static LettuceConnection connection(RedisClient client) {
        return new LettuceConnection(new SingleServerTopology(client, true, null), LIMIT, () -> {});
    }

    private static CompletableFuture<?> call(LettuceConnection redis, String argument) {
        CompletableFuture<?> call = redis.eval(ScriptForm.TEXT, "return {1}", List.of("k"), List.of(argument))
                .toCompletableFuture();
        Patiently.await("the call ends", MAX_WAIT, call::isDone);
        return call;
    }

    private static void awaitAnswer(LettuceConnection redis) {
        Patiently.await("a call is answered", MAX_WAIT, () -> !call(redis, "a").isCompletedExceptionally());
    }

    /** TCP reports no error if the host of the old primary has lost its power. */
    @Test
    void callsAndSubscriptions_moveToNewPrimary() {
        RedisServer next = Servers.shared().redis();
        String channel = "silent:" + UUID.randomUUID();
        Queue<String> messages = new ConcurrentLinkedQueue<>();
        try (RedisServer first = RedisServer.start();
                TcpProxy network = TcpProxy.to(first.port())) {
            Primary primary = new Primary(network.address());
            ClientResources resources =
                    ClientResources.builder().socketAddressResolver(primary).build();
            RedisClient client = RedisClient.create(resources, first.uri());
            try (LettuceConnection redis = connection(client)) {
                Patiently.await("a subscription", MAX_WAIT, () -> {
                    CompletableFuture<?> subscribed =
                            redis.subscribe(channel, messages::add, () -> {}).toCompletableFuture();
                    Patiently.await("the attempt to subscribe ends", MAX_WAIT, subscribed::isDone);
                    return !subscribed.isCompletedExceptionally(); // the limit is short for a busy machine
                });
                awaitAnswer(redis);
                network.cut();
                primary.uri = RedisURI.create(next.uri());
                awaitAnswer(redis);
                Patiently.await(
                        "the new primary has a listener",
                        MAX_WAIT,
                        () -> next.command("PUBLISH", channel, "hi").equals("1"));
                Patiently.await("the message arrives", MAX_WAIT, () -> messages.contains("hi"));
            }
            client.shutdown();
            var _ = resources.shutdown();
        }
    }

    @Test
    void clientThatDoesNotReconnect_getsNewConnection() {
        try (RedisServer server = RedisServer.start()) {
            RedisClient client = RedisClient.create(server.uri());
            client.setOptions(ClientOptions.builder().autoReconnect(false).build());
            try (LettuceConnection redis = connection(client)) {
                awaitAnswer(redis);
                server.restart();
                awaitAnswer(redis);
            }
            client.shutdown();
        }
    }

    @Test
    void callsToDeadServer_doNotStayInMemory() {
        try (RedisServer server = RedisServer.start()) {
            RedisClient client = RedisClient.create(server.uri());
            try (LettuceConnection redis = connection(client)) {
                awaitAnswer(redis);
                server.kill9();
                WeakReference<String> argument = argumentOfFailedCall(redis);
                Patiently.await("the argument is collected", MAX_WAIT, () -> {
                    System.gc();
                    return argument.get() == null;
                });
            }
            client.shutdown();
        }
    }

    private static WeakReference<String> argumentOfFailedCall(LettuceConnection redis) {
        String argument = "fresh " + UUID.randomUUID();
        assertThat(call(redis, argument)).isCompletedExceptionally();
        return new WeakReference<>(argument);
    }

    /** The application's client outlives the connection, and so does everything that its timers refer to. */
    @Test
    void closedConnection_leavesNothingInItsClient() {
        RedisClient client = RedisClient.create("redis://localhost:" + FreePort.find());
        WeakReference<Queue<String>> messages = messagesOfFailedSubscription(client);
        Patiently.await("the subscription is collected", MAX_WAIT, () -> {
            System.gc();
            return messages.get() == null;
        });
        client.shutdown();
    }

    private static WeakReference<Queue<String>> messagesOfFailedSubscription(RedisClient client) {
        Queue<String> messages = new ConcurrentLinkedQueue<>();
        try (LettuceConnection redis = connection(client)) {
            CompletableFuture<Void> subscribed =
                    redis.subscribe("c", messages::add, () -> {}).toCompletableFuture();
            Patiently.await("the subscription fails", MAX_WAIT, subscribed::isCompletedExceptionally);
        }
        return new WeakReference<>(messages);
    }

    @Test
    void ownClients_tryToReconnectEverySecond() {
        ClientResources resources = LettuceOpener.resources(new Limits(LIMIT, LIMIT, false, 1, 1));
        assertThat(resources.reconnectDelay().createDelay(20)).isEqualTo(ofSeconds(1));
        var _ = resources.shutdown();
    }

    /** While a channel is subscribed, a server without RESP3 answers PING in another form. */
    @Test
    void subscriptionThatAnswers_isKept() {
        RedisClient client = RedisClient.create(Servers.shared().redis().uri());
        for (ProtocolVersion version : ProtocolVersion.values()) {
            client.setOptions(ClientOptions.builder().protocolVersion(version).build());
            LazyConnection<StatefulRedisPubSubConnection<String, String>> lazy =
                    new LazyConnection<>(client::connectPubSub);
            lazy.get().join().sync().subscribe("kept");
            CompletableFuture<String> pong = new CompletableFuture<>();
            lazy.replaceIfSilent(
                    connection -> connection.async().ping().whenComplete((answer, failure) -> pong.complete("done")),
                    MAX_WAIT);
            pong.join();
            assertThat(lazy.get().join().sync().ping()).as("%s", version).isNotNull();
            assertThat(lazy.replacements()).as("%s", version).isZero();
            lazy.close();
        }
        client.shutdown();
    }
}
