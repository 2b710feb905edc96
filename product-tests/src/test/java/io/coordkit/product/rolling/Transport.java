package io.coordkit.product.rolling;

import io.coordkit.ServiceAccess;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.coordkit.txn.spi.BranchEndpoint;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** How the services of a test call each other. */
enum Transport {
    GRPC,
    HTTP;

    static final String SECRET = "the-secret-of-all-instances";

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    String url(int port) {
        return name().toLowerCase(Locale.ROOT) + "://127.0.0.1:" + port;
    }

    ServiceAccess access() {
        return this == GRPC ? Access.secret(SECRET) : HttpAccess.secret(SECRET);
    }

    /** Starts a server of the application. The result stops it as the manual says. */
    AutoCloseable serve(int port, String name, BranchEndpoint participant) throws IOException {
        Map<String, BranchEndpoint> served = Map.of(name, participant);
        if (this == HTTP) {
            return TxnServer.start(address(port), TxnHandler.participants(served, HttpAccess.secret(SECRET)));
        }
        Server server = NettyServerBuilder.forAddress(address(port))
                .addService(GrpcParticipants.service(served, Access.secret(SECRET)))
                .build()
                .start();
        return () -> {
            server.shutdown().awaitTermination(5, TimeUnit.SECONDS);
            server.shutdownNow();
        };
    }
}
