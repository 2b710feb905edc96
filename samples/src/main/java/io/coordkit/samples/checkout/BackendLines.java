package io.coordkit.samples.checkout;

import io.coordkit.samples.proto.AboutGrpc;
import io.coordkit.samples.proto.Backends;
import io.coordkit.samples.service.AboutService;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The first lines of a checkout. They name the protocol and the stores, as the started services report them. */
final class BackendLines {
    private static final long LIMIT_SECONDS = 30;

    private BackendLines() {}

    /** Returns no lines if a service does not answer. The calls that follow then report why. */
    static List<String> of(EmbeddedServices services, Connection connection) {
        try (Lifetime channels = new Lifetime()) {
            Backends backends = AboutService.ask(Stream.of(services.orderAddress(), services.inventoryAddress())
                    .map(address -> Target.parse("service", address).channel(channels, connection))
                    .map(channel ->
                            AboutGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS)));
            return List.of(
                    "Protocol:      " + backends.getProtocol(),
                    "Lock store:    " + backends.getLockStore(),
                    "ID generators: " + backends.getIdGenerators(),
                    "Database:      " + backends.getDatabase());
        } catch (StatusRuntimeException e) {
            return List.of();
        }
    }
}
