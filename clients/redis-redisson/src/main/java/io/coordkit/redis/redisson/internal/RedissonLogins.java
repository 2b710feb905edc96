package io.coordkit.redis.redisson.internal;

import io.coordkit.config.internal.Credentials;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.CompletableFuture;
import org.redisson.client.NettyHook;
import org.redisson.client.RedisClientConfig;
import org.redisson.client.RedisConnection;
import org.redisson.config.Config;
import org.redisson.config.SentinelServersConfig;

/**
 * Gives each new connection of a Redisson client the current password.
 *
 * <p>Redisson has one {@link org.redisson.config.CredentialsResolver} for all servers, and does not tell it whether a
 * server is a sentinel. So the configuration contains labels in place of the two passwords. Redisson chooses the label
 * for a connection, and this class supplies the password of that label before the login. Thread-safe.
 */
final class RedissonLogins implements NettyHook {
    private static final String OF_SERVERS = "label of the servers' account";
    private static final String OF_SENTINELS = "label of the sentinels' account";

    private final Credentials servers;
    private final Credentials sentinels;

    private RedissonLogins(Credentials servers, Credentials sentinels) {
        this.servers = servers;
        this.sentinels = sentinels;
    }

    /**
     * Sets the accounts in a configuration that already names its servers. Sentinels that require a login get the
     * password of the servers if they have none of their own.
     */
    static void apply(Config config, Credentials servers, Credentials sentinels) {
        boolean ofSentinels = config.isSentinelConfig() && sentinels.password().isPresent();
        if (servers.password().isEmpty() && !ofSentinels) {
            return;
        }
        RedissonVersion.setLogin(config, servers.user().orElse(null), OF_SERVERS);
        config.setNettyHook(new RedissonLogins(servers, sentinels));
        if (config.isSentinelConfig()) {
            SentinelServersConfig atSentinels = config.useSentinelServers();
            sentinels.user().ifPresent(atSentinels::setSentinelUsername);
            atSentinels.setSentinelPassword(ofSentinels ? OF_SENTINELS : OF_SERVERS);
        }
    }

    @Override
    public void afterBoostrapInitialization(Bootstrap bootstrap) {}

    @Override
    public void afterChannelInitialization(Channel channel) {
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                RedisConnection connection = RedisConnection.getFrom(channel);
                supplyPassword(connection.getRedisClient().getConfig());
                context.fireChannelActive().pipeline().remove(this);
            }
        });
    }

    private void supplyPassword(RedisClientConfig server) {
        String label = server.getPassword();
        if (label == null) {
            return; // a sentinel that requires no login
        }
        Credentials account = label.equals(OF_SENTINELS) ? sentinels : servers;
        account.password()
                .map(password -> CompletableFuture.completedStage(new org.redisson.config.Credentials(null, password)))
                .ifPresentOrElse(
                        login -> server.setCredentialsResolver(address -> login), () -> server.setPassword(null));
    }
}
