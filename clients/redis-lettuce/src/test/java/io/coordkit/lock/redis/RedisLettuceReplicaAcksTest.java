package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.server.Servers;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("platform")
class RedisLettuceReplicaAcksTest extends ReplicaAcksCases {

    @Override
    Application application(RedisAddress address) {
        return RedisLettuceFailoverTest.open(address);
    }

    /** Otherwise the shutdown of the client closes that connection again, and Lettuce logs a warning. */
    @Test
    void close_waitsForTheSeparateConnection() {
        SlowClose network = new SlowClose();
        ClientResources resources =
                ClientResources.builder().nettyCustomizer(network).build();
        try (RedisClient client =
                        RedisClient.create(resources, Servers.shared().redis().uri());
                RedisAccess redis = LettuceRedis.of(client)) {
            RedisLocks.on(redis, RedisLockOptions.DEFAULTS, 1, CoordObserver.NONE)
                    .close();

            assertThat(network.channels)
                    .as("shared and separate")
                    .extracting(Channel::isOpen)
                    .containsExactly(true, false);
        } finally {
            var _ = resources.shutdown();
        }
    }

    private static final class SlowClose implements NettyCustomizer {
        final List<Channel> channels = new CopyOnWriteArrayList<>();

        @Override
        public void afterChannelInitialized(Channel channel) {
            channels.add(channel);
            channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void close(ChannelHandlerContext context, ChannelPromise promise) {
                    Runnable close = () -> {
                        var _ = context.close(promise);
                    };
                    var _ = context.executor().schedule(close, 200, TimeUnit.MILLISECONDS);
                }
            });
        }
    }
}
