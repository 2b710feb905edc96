package io.coordkit.txn.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TcpProxy;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EarlyReconnectTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void aConnectionThatIsLostDuringItsHandshake_isReplaced() throws IOException {
        Server server = ServerBuilder.forPort(0).build().start();
        TcpProxy network = TcpProxy.to(server.getPort());
        ManagedChannel channel = ManagedChannelBuilder.forTarget(network.address())
                .usePlaintext()
                .build();
        try (network) {
            AtomicLong clock = new AtomicLong();
            EarlyReconnect reconnect = new EarlyReconnect(channel, clock::get);
            network.delayReplies(Duration.ofMinutes(1));
            channel.getState(true);
            Patiently.await("the handshake has begun", TIMEOUT, () -> network.requestedBytes() > 0);
            network.forgetConnections();
            network.delayReplies(Duration.ZERO);
            reconnect.begin();
            assertThat(channel.getState(true)).isEqualTo(ConnectivityState.CONNECTING);

            clock.addAndGet(Duration.ofSeconds(40).toNanos());
            reconnect.begin();

            Patiently.await("a new connection", TIMEOUT, () -> channel.getState(true) == ConnectivityState.READY);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
