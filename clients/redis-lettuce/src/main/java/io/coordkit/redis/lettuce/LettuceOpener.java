package io.coordkit.redis.lettuce;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.ConnectionOptions.Limits;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.TlsProbe;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider.ImmediateRedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Opens Lettuce clients that have few threads, and closes them with the connection. */
final class LettuceOpener {
    private static final Duration BETWEEN_REFRESHES = Duration.ofSeconds(30);
    private static final Duration FIRST_CHECK = Duration.ofSeconds(1);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);
    private static final Duration MAX_RECONNECT_DELAY = Duration.ofSeconds(1);
    private static final int MAX_CALLS_PER_WRITE = 64;
    /** Lettuce keeps calls in memory while it is disconnected, by default without a limit. */
    private static final int MAX_PENDING_CALLS = 50_000;

    private LettuceOpener() {}

    /** Sends the calls that several threads make at the same time in one write to the network. */
    private static final class SharedWrites implements NettyCustomizer {
        @Override
        public void afterChannelInitialized(Channel channel) {
            channel.pipeline().addFirst(new FlushConsolidationHandler(MAX_CALLS_PER_WRITE, true));
        }
    }

    static RedisConnection open(RedisAddress address, ConnectionOptions options) {
        Limits limits = options.limits();
        ClientResources resources = resources(limits);
        Duration callLimit = limits.repeats() ? limits.callTimeout().multipliedBy(2) : limits.callTimeout();
        LettuceConnection connection;
        if (address.topology() == RedisAddress.Topology.CLUSTER) {
            RedisClusterClient client = cluster(resources, address, options);
            connection = new LettuceConnection(new ClusterTopology(client), callLimit, () -> close(client, resources));
        } else {
            RedisURI server = server(address, options);
            RedisClient client = RedisClient.create(resources, server);
            client.setOptions(common(ClientOptions.builder(), options).build());
            boolean single = address.topology() == RedisAddress.Topology.STANDALONE;
            LettuceTopology topology =
                    new SingleServerTopology(client, single, single ? null : new SentinelWatch(client, server));
            connection = new LettuceConnection(topology, callLimit, () -> close(client, resources));
        }
        try {
            connect(connection, address);
            return connection;
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    static ClientResources resources(Limits limits) {
        return ClientResources.builder()
                .ioThreadPoolSize(limits.threads())
                .computationThreadPoolSize(limits.threads())
                .reconnectDelay(Delay.exponential(Duration.ZERO, MAX_RECONNECT_DELAY, 2, TimeUnit.MILLISECONDS))
                .nettyCustomizer(new SharedWrites())
                .build();
    }

    /**
     * Waits until the connection is open. If only one side uses TLS, the attempt would end only after the timeout, so
     * this is checked earlier.
     */
    private static void connect(LettuceConnection connection, RedisAddress address) {
        CompletableFuture<?> attempt = connection.connect().toCompletableFuture();
        try {
            attempt.get(FIRST_CHECK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            refuseMismatch(address, e);
            join(attempt);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendUnreachableException("interrupted while connecting", e);
        }
    }

    private static void refuseMismatch(RedisAddress address, Exception failure) {
        TlsProbe.mismatch(address.uris()).ifPresent(mismatch -> {
            throw new BackendUnreachableException(mismatch, failure);
        });
    }

    private static void join(CompletableFuture<?> attempt) {
        try {
            attempt.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private static RedisClusterClient cluster(
            ClientResources resources, RedisAddress address, ConnectionOptions options) {
        List<RedisURI> nodes = address.uris().stream()
                .map(uri -> uri(uri, options.limits(), address.login()))
                .toList();
        RedisClusterClient client = RedisClusterClient.create(resources, nodes);
        ClusterClientOptions.Builder cluster = ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enableAllAdaptiveRefreshTriggers()
                        .adaptiveRefreshTriggersTimeout(Duration.ofSeconds(1))
                        .enablePeriodicRefresh(BETWEEN_REFRESHES)
                        .build());
        common(cluster, options);
        client.setOptions(cluster.build());
        return client;
    }

    private static RedisURI server(RedisAddress address, ConnectionOptions options) {
        if (address.topology() == RedisAddress.Topology.STANDALONE) {
            RedisURI uri = uri(address.uris().get(0), options.limits(), address.login());
            uri.setDatabase(address.database());
            return uri;
        }
        RedisURI.Builder primary = RedisURI.builder()
                .withSentinelMasterId(address.masterName())
                .withSsl(address.tls())
                .withTimeout(options.limits().connectTimeout())
                .withDatabase(address.database());
        authenticate(primary, address.login());
        for (String sentinel : address.uris()) {
            primary.withSentinel(uri(sentinel, options.limits(), options.sentinelLogin()));
        }
        return primary.build();
    }

    private static RedisURI uri(String text, Limits limits, Credentials login) {
        URI uri = URI.create(text);
        RedisURI.Builder builder = RedisURI.builder()
                .withHost(uri.getHost().replaceAll("[\\[\\]]", ""))
                .withPort(uri.getPort())
                .withSsl("rediss".equals(uri.getScheme()))
                .withTimeout(limits.connectTimeout());
        authenticate(builder, login);
        return builder.build();
    }

    /**
     * Lettuce asks for the password each time that it connects. With any other type of provider, it logs in on the JDK's
     * common pool, which the application may keep busy.
     */
    private static void authenticate(RedisURI.Builder builder, Credentials login) {
        if (login.password().isPresent()) {
            ImmediateRedisCredentialsProvider provider = () -> RedisCredentials.just(
                    login.user().orElse(null), login.password().orElseThrow());
            builder.withAuthentication(provider);
        }
    }

    private static <B extends ClientOptions.Builder> B common(B builder, ConnectionOptions options) {
        builder.socketOptions(SocketOptions.builder()
                .connectTimeout(options.limits().connectTimeout())
                .build());
        builder.sslOptions(ssl(options.tls()));
        builder.requestQueueSize(MAX_PENDING_CALLS);
        return builder;
    }

    private static SslOptions ssl(TlsSettings tls) {
        SslOptions.Builder ssl = SslOptions.builder().jdkSslProvider();
        tls.trust().ifPresent(ssl::trustManager);
        tls.keys().ifPresent(ssl::keyManager);
        return ssl.build();
    }

    private static void close(AbstractRedisClient client, ClientResources resources) {
        client.shutdown(Duration.ZERO, CLOSE_LIMIT);
        resources
                .shutdown(0, CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * CLOSE_LIMIT.toMillis());
    }

    static Optional<RedisConnection> using(Object client) {
        return client instanceof AbstractRedisClient lettuce
                ? Optional.of(RedisConnection.of(LettuceRedis.of(lettuce)))
                : Optional.empty();
    }
}
