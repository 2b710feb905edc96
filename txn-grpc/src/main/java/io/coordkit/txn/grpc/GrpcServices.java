package io.coordkit.txn.grpc;

import io.coordkit.Coordkit;
import io.coordkit.txn.internal.TransportProvider;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts a Coordkit instance on the application's own gRPC server. Calls from other services then use that server's port,
 * TLS and interceptors.
 *
 * <pre>{@code
 * GrpcServices.of(kit, access).forEach(serverBuilder::addService);
 * }</pre>
 *
 * <p>The application starts the server. For a graceful shutdown, it calls {@code shutdown()} on the server, which tells
 * callers to reconnect, and then closes the Coordkit instance. Calls to a closed Coordkit instance fail, and their
 * senders retry them on a new connection. The services are thread-safe.
 */
public final class GrpcServices {
    private GrpcServices() {}

    /**
     * Returns the service that answers outcome queries about the Coordkit instance's transactions. If the Coordkit
     * instance serves TCC participants, participants of sagas or destinations, the list has one more service for each
     * of these kinds. A gRPC server keeps only the last service of each kind, so give each Coordkit instance its own
     * server.
     *
     * @param access tells which clients may call these services. It does not apply to the server's other services
     * @throws IllegalStateException unless the Coordkit instance was opened with
     *     {@link io.coordkit.CoordkitSetup#useOwnServer}, or is the bean of the Spring Boot starter
     */
    public static List<BindableService> of(Coordkit kit, Access access) {
        TransportProvider.Served served = kit.forOwnServer();
        List<BindableService> services = new ArrayList<>(List.of(GrpcInquiries.service(served.logs(), access)));
        // An empty service would replace the application's own, such as that for a participant of two-phase commit.
        if (!served.participants().isEmpty()) {
            services.add(GrpcParticipants.service(served.participants(), access));
        }
        if (!served.sagaParticipants().isEmpty()) {
            services.add(GrpcSagas.service(served.sagaParticipants(), access));
        }
        if (!served.destinations().isEmpty()) {
            services.add(GrpcMessages.service(served.destinations(), access));
        }
        return List.copyOf(services);
    }
}
