package io.coordkit.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.testkit.server.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lettuce closes the channel after a rejected login, and rarely reports only the effects of that. These tests cause the
 * same effects in the first channel.
 */
@Tag("platform")
class RefusedLoginTest {
    private final AtomicInteger channels = new AtomicInteger();

    @Test
    void wrongPassword_isReported_ifTheChannelHasLostItsHandlers() {
        assertThat(reasonWith(channel -> channel.pipeline().remove(RedisHandshakeHandler.class)))
                .startsWith("WRONGPASS");
    }

    @Test
    void wrongPassword_isReported_ifLettuceFirstSeesTheClosedChannel() {
        assertThat(reasonWith(channel -> channel.pipeline().addFirst(new CloseOnConnect())))
                .startsWith("WRONGPASS");
    }

    private String reasonWith(Consumer<Channel> changeOfFirstChannel) {
        ClientResources resources = ClientResources.builder()
                .nettyCustomizer(new NettyCustomizer() {
                    @Override
                    public void afterChannelInitialized(Channel channel) {
                        if (channels.incrementAndGet() == 1) {
                            changeOfFirstChannel.accept(channel);
                        }
                    }
                })
                .build();
        try (RedisServer server = RedisServer.start("--requirepass", "right");
                RedisClient client = RedisClient.create(resources, "redis://default:wrong@" + server.address())) {
            return LettuceFailure.reason(catchThrowable(
                    () -> new LazyConnection<>(client::connect).get().join()));
        } finally {
            resources.shutdown(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private static final class CloseOnConnect extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.close();
        }
    }
}
