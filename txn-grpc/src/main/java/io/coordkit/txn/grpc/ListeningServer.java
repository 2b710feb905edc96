package io.coordkit.txn.grpc;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.tls.TlsFiles;
import io.coordkit.txn.internal.TransportProvider;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts the gRPC server of {@link io.coordkit.CoordkitSetup#listen}. */
final class ListeningServer {
    private static final int STOP_SECONDS = 5;

    private ListeningServer() {}

    /** The services pass all work that may block to other threads, so the server needs no threads of its own. */
    static TransportProvider.Server start(
            TransportProvider.Listening listening, Access access, TransportProvider.Served served) throws IOException {
        Server server = VersionConflict.explaining(
                () -> NettyServerBuilder.forAddress(listening.address(), credentials(listening.tls()))
                        .directExecutor()
                        .addService(GrpcParticipants.service(served.participants(), access))
                        .addService(GrpcSagas.service(served.sagaParticipants(), access))
                        .addService(GrpcMessages.service(served.destinations(), access))
                        .addService(GrpcInquiries.service(served.logs(), access))
                        .build());
        try {
            server.start();
        } catch (IOException e) {
            server.shutdownNow();
            throw e;
        }
        // The threads of gRPC are daemons, so a service would end with its main method.
        Thread alive = Threads.ofOpener().create("coordkit-grpc-server", () -> await(server, Long.MAX_VALUE));
        alive.setDaemon(false);
        alive.start();
        return new TransportProvider.Server(server.getPort(), () -> await(server.shutdownNow(), STOP_SECONDS));
    }

    private static void await(Server server, long seconds) {
        try {
            server.awaitTermination(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ServerCredentials credentials(TransportProvider.@Nullable Tls files) {
        if (files == null) {
            return InsecureServerCredentials.create();
        }
        try {
            TlsServerCredentials.Builder tls = TlsServerCredentials.newBuilder()
                    .keyManager(TlsFiles.keys(files.certificate(), files.key()).getKeyManagers());
            Path clientCa = files.clientCa();
            if (clientCa != null) {
                tls.trustManager(TlsFiles.trust(clientCa).getTrustManagers())
                        .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
            }
            return tls.build();
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigurationException("A file for TLS of the server cannot be used: " + e, e);
        }
    }
}
