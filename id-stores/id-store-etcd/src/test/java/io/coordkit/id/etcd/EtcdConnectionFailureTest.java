package io.coordkit.id.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.IdStores;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections that are open, but do not work. */
@Tag("platform")
class EtcdConnectionFailureTest {
    private final EtcdServer server = Servers.shared().etcd();

    /** Stands for a cluster of two members. One member accepts calls but does not answer them. */
    @Test
    void memberThatHangs_doesNotStopRanges() {
        String tag = UUID.randomUUID().toString();
        try (TcpProxy hanging = TcpProxy.to(server.port());
                RangeAllocator ranges = IdStores.alone()
                        .ranges("etcd://" + hanging.address() + "," + server.address(), Settings.NONE)) {
            long before = hanging.requestedBytes();
            long end;
            do {
                end = ranges.allocate(tag).to();
            } while (hanging.requestedBytes() - before < 500);
            hanging.cut();
            assertThat(ranges.allocate(tag).from()).isGreaterThanOrEqualTo(end);
        }
    }

    /** The load balancer accepts connections and closes them, as a port with TLS does. */
    @Test
    void connectionThatClosesAfterAnAnswer_isNotBlamedOnTls() {
        TcpProxy member = TcpProxy.to(server.port());
        try (TcpProxy balancer =
                        TcpProxy.to(URI.create("etcd://" + member.address()).getPort());
                RangeAllocator ranges = IdStores.alone().ranges("etcd://" + balancer.address(), Settings.NONE)) {
            String tag = UUID.randomUUID().toString();
            ranges.allocate(tag);
            member.close();
            assertThatThrownBy(() -> ranges.allocate(tag)).hasMessageNotContaining("TLS");
        }
    }

    /** The error comes from where jetcd calls gRPC, as it does if their versions do not fit together. */
    @Test
    void linkageError_isReportedAsAConflictOfVersions() {
        ClientInterceptor missingMethod = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                throw new NoSuchMethodError("'void io.grpc.Channel.gone()'");
            }
        };
        try (Client client = Client.builder()
                .endpoints("http://" + server.address())
                .interceptor(missingMethod)
                .build()) {
            List<ThrowingCallable> uses = List.of(
                    () -> EtcdLocks.using(client),
                    () -> EtcdIds.workers(client),
                    () -> EtcdIds.ranges(client, 1).allocate("order"));
            uses.forEach(use -> assertThatThrownBy(use)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("do not fit together", "grpc-api"));
        }
    }
}
