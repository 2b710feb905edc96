package io.coordkit.txn.internal;

import io.coordkit.ServiceAccess;
import io.coordkit.config.Settings;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link BranchEndpointProvider} that also asks transaction logs, and runs a server. */
public interface TransportProvider extends BranchEndpointProvider {

    /** Returns an endpoint that asks for outcomes at this URI. It does not connect yet. */
    InquiryEndpoint inquiries(URI uri, Settings settings);

    /**
     * Starts a server, which keeps the JVM alive until it is closed. Empty if the access is that of another transport.
     *
     * @throws IOException if the address is in use
     */
    Optional<Server> listen(Listening listening, Served served) throws IOException;

    /** Where a server listens, and for whom. */
    record Listening(
            InetSocketAddress address,
            ServiceAccess access,
            @Nullable Tls tls) {}

    /** The PEM files of a server. With {@code clientCa}, clients need a certificate. */
    record Tls(Path certificate, Path key, @Nullable Path clientCa) {}

    /** What a server offers, by name. */
    record Served(
            Map<String, BranchEndpoint> participants,
            Map<String, SagaEndpoint> sagaParticipants,
            Map<String, Destination> destinations,
            Map<String, InquiryEndpoint> logs) {}

    /** The beginning of a server's graceful shutdown. */
    @FunctionalInterface
    interface Drain {
        /**
         * Tells callers to reconnect, and returns at once. Running calls still get their answers.
         *
         * @param keepsListening whether to accept connections for outcome queries. A refused connection is the surest
         *     way to make a load balancer or a caller choose another instance
         */
        void begin(boolean keepsListening);
    }

    /** A running server. */
    record Server(int port, Drain drain, Runnable stop) implements AutoCloseable {
        /** How long a stop waits for the answers that are still to be sent. */
        public static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

        @Override
        public void close() {
            stop.run();
        }
    }
}
