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
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC server of {@link io.coordkit.CoordkitSetup#listen}. Thread-safe. */
final class ListeningServer {
    private static final Logger log = LoggerFactory.getLogger(ListeningServer.class);
    private static final Duration STOP = Duration.ofSeconds(5);

    /** Netty may release a port a moment after its server has stopped listening. */
    private static final Duration PORT_RELEASE = Duration.ofSeconds(2);

    private final TransportProvider.Listening listening;
    private final ServerCredentials credentials;
    private final Access access;
    private final TransportProvider.Served served;
    private final List<Server> servers = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    private ListeningServer(TransportProvider.Listening listening, Access access, TransportProvider.Served served) {
        this.listening = listening;
        this.credentials = credentials(listening.tls());
        this.access = access;
        this.served = served;
    }

    static TransportProvider.Server start(
            TransportProvider.Listening listening, Access access, TransportProvider.Served served) throws IOException {
        ListeningServer server = VersionConflict.explaining(() -> new ListeningServer(listening, access, served));
        int port = server.listen(VersionConflict.explaining(
                () -> server.builder(listening.address()).build()));
        // The threads of gRPC are daemons, so a service would end with its main method.
        Thread alive = Threads.ofOpener().create("coordkit-grpc-server", server.stopped::join);
        alive.setDaemon(false);
        alive.start();
        return new TransportProvider.Server(port, keepsListening -> server.drain(port, keepsListening), server::stop);
    }

    /** The services pass all work that may block to other threads, so the server needs no threads of its own. */
    private NettyServerBuilder builder(InetSocketAddress address) {
        return NettyServerBuilder.forAddress(address, credentials)
                .directExecutor()
                .addService(GrpcParticipants.service(served.participants(), access))
                .addService(GrpcSagas.service(served.sagaParticipants(), access))
                .addService(GrpcMessages.service(served.destinations(), access))
                .addService(GrpcInquiries.service(served.logs(), access));
    }

    private int listen(Server server) throws IOException {
        try {
            server.start();
        } catch (IOException e) {
            server.shutdownNow();
            throw e;
        }
        servers.add(server);
        return server.getPort();
    }

    /** gRPC sends a GOAWAY only when its server stops listening. So a second server takes over the outcome queries. */
    private void drain(int port, boolean keepsListening) {
        servers.forEach(Server::shutdown);
        if (keepsListening) {
            listenAgain(new InetSocketAddress(listening.address().getAddress(), port));
        }
    }

    /** The connections get the shortest age that gRPC allows, for callers that do not understand "shutting down". */
    private void listenAgain(InetSocketAddress address) {
        long end = System.nanoTime() + PORT_RELEASE.toNanos();
        while (true) {
            try {
                listen(builder(address).maxConnectionAge(1, TimeUnit.SECONDS).build());
                return;
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    log.info(
                            "This instance answers no outcome queries during its shutdown, because {} is in use."
                                    + " Participants ask again later",
                            address);
                    return;
                }
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
        }
    }

    private void stop() {
        try {
            servers.forEach(Server::shutdown);
            awaitAll(TransportProvider.Server.LAST_ANSWERS);
            servers.forEach(Server::shutdownNow);
            awaitAll(STOP);
        } finally {
            stopped.complete(true);
        }
    }

    private void awaitAll(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            for (Server server : servers) {
                server.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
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
