package io.coordkit.txn.http;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Connects coordinators to participants whose URI begins with {@code http://} or {@code https://}. See
 * {@link HttpEndpoints} for the settings and the promises.
 */
class HttpEndpointProvider implements BranchEndpointProvider, TransportProvider {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends HttpEndpointProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("http", "https");
    }

    @Override
    public BranchEndpoint open(URI uri, Settings settings, Duration callTimeout) {
        return new RemoteParticipant(HttpEndpoints.sender(uri, settings, callTimeout));
    }

    /**
     * Returns empty, because no client object can replace the URI of a participant over HTTP.
     *
     * @throws io.coordkit.ConfigurationException if the object is an {@link HttpClient}, which contains no address
     */
    @Override
    public Optional<BranchEndpoint> using(Object client, Settings settings, Duration callTimeout) {
        return noAddress("participant", client, settings);
    }

    @Override
    public InquiryEndpoint inquiries(URI uri, Settings settings) {
        return HttpEndpoints.inquiries(uri, settings);
    }

    @Override
    public Optional<Server> listen(Listening listening, Served served) throws IOException {
        if (!(listening.access() instanceof HttpAccess access)) {
            return Optional.empty();
        }
        TxnHandler handler = TxnHandler.of(served.participants(), served.logs(), access)
                .withSagaParticipants(served.sagaParticipants())
                .withDestinations(served.destinations());
        Tls tls = listening.tls();
        TxnServer server = tls == null
                ? TxnServer.start(listening.address(), handler)
                : TxnServer.startTls(listening.address(), handler, tls.certificate(), tls.key(), tls.clientCa());
        return Optional.of(new Server(server.port(), server::drain, server::close));
    }

    static <T> Optional<T> noAddress(String what, Object client, Settings settings) {
        if (client instanceof HttpClient) {
            throw new ConfigurationException("A " + what + " refers to an HttpClient, which has no address. Give the "
                    + what + " its URL, and name the client in " + settings.fullKey("http-client"));
        }
        return Optional.empty();
    }
}
