package io.coordkit.txn.http;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.internal.logging.Addresses;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;

/**
 * Opens endpoints that call participants, deliver messages or ask a transaction log over HTTP. A URL has the form
 * {@code http://host:port/path} or {@code https://host:port/path}. The port and the path are optional.
 *
 * <p><b>Promised:</b> an answer counts only if it has Coordkit's own header, and repeats the IDs and the operation of
 * the request. If the connection is cut, the call times out, or a proxy answers by itself, the returned
 * {@code CompletionStage} fails, and the request is retried later. Redirects are not followed. An answer may have at
 * most 1 MiB.
 *
 * <p>Unless an endpoint is given a timeout, a call may take as long as its coordinator, saga or outbox waits, and at
 * least 5 s.
 *
 * <p>A server may answer with the status 429 or 503 and the header {@code Retry-After}. The endpoint then does not send
 * the same request again for that time, up to a minute. A retry that comes earlier waits. If that wait would take more
 * than half of its timeout, the retry fails as busy instead. Other requests are not delayed.
 *
 * <p>A request is retried at once if its connection breaks or is refused, or if it gets a 503 that is neither
 * {@code busy} nor has a {@code Retry-After}. If that happens twice for one request, the endpoint opens new
 * connections. It also does so if a request times out while no other request gets an answer. It cannot replace the
 * connections of your own {@code HttpClient}.
 *
 * <p>Methods with {@link Settings} read these keys:
 *
 * <ul>
 *   <li>{@code secret}: the shared secret, as for {@link HttpAccess#secret}. Without it, the server must use
 *       {@link HttpAccess#open}
 *   <li>{@code ca}: for TLS, a PEM file with the certificates to trust instead of the JVM's own
 *   <li>{@code certificate} and {@code key}: for TLS, PEM files with the client's certificate and its key
 *   <li>{@code http-client}: {@code app:} and the name of an {@link HttpClient} of the application, which then has its
 *       own settings for TLS
 * </ul>
 *
 * <p>All methods throw a {@link ConfigurationException} if the URL or a setting is malformed. They do not connect yet.
 * The caller closes the endpoints, which leaves a client of the application open. The endpoints are thread-safe.
 */
public final class HttpEndpoints {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MIN_CALL = Duration.ofMillis(10);

    private HttpEndpoints() {}

    /** Returns an endpoint that calls the participants at a URL. */
    public static BranchEndpoint participant(URI url, HttpAccess access) {
        return new RemoteParticipant(sender(url, access));
    }

    /**
     * Returns an endpoint that calls the participants at a URL through a client of the application.
     *
     * @param client must not follow redirects. With a secret, it must not have an authenticator
     * @param callTimeout how long a call may take, even if its caller would wait longer; 10 ms to 10 minutes
     * @throws IllegalArgumentException if the client or the timeout is not allowed
     */
    public static BranchEndpoint participant(URI url, HttpAccess access, HttpClient client, Duration callTimeout) {
        return new RemoteParticipant(sender(url, access, client, callTimeout));
    }

    /** Returns an endpoint that calls the participants of sagas at a URL. */
    public static SagaEndpoint sagaParticipant(URI url, HttpAccess access) {
        return new RemoteSagaParticipant(sender(url, access));
    }

    /** As {@link #participant(URI, HttpAccess, HttpClient, Duration)}, for the participants of sagas. */
    public static SagaEndpoint sagaParticipant(URI url, HttpAccess access, HttpClient client, Duration callTimeout) {
        return new RemoteSagaParticipant(sender(url, access, client, callTimeout));
    }

    /** Returns a destination that delivers messages to a URL. */
    public static DestinationProvider.Remote destination(URI url, HttpAccess access) {
        return destination(sender(url, access));
    }

    /** As {@link #participant(URI, HttpAccess, HttpClient, Duration)}, for messages. */
    public static DestinationProvider.Remote destination(
            URI url, HttpAccess access, HttpClient client, Duration callTimeout) {
        return destination(sender(url, access, client, callTimeout));
    }

    static DestinationProvider.Remote destination(RequestSender sender) {
        return new RemoteDestination(
                message ->
                        CancellableStages.map(sender.send(RequestWriter.delivery(message)), ReceivedAnswer::toDelivery),
                sender::close);
    }

    /** Returns an endpoint that asks for outcomes at a URL. An outcome query times out after 5 s. */
    public static InquiryEndpoint inquiries(URI url, HttpAccess access) {
        return new RemoteLog(sender(url, access));
    }

    /**
     * Returns an endpoint that asks for outcomes through a client of the application. An outcome query times out after
     * 5 s.
     *
     * @param client must not follow redirects. With a secret, it must not have an authenticator
     * @throws IllegalArgumentException if the client is not allowed
     */
    public static InquiryEndpoint inquiries(URI url, HttpAccess access, HttpClient client) {
        return new RemoteLog(new RequestSender(
                checked(url), HttpClientSource.given(client, access), access, CallLimit.exactly(TIMEOUT)));
    }

    /** Returns an endpoint that asks for outcomes as the settings say. An outcome query times out after 5 s. */
    public static InquiryEndpoint inquiries(URI url, Settings settings) {
        return new RemoteLog(sender(url, settings, TIMEOUT));
    }

    private static RequestSender sender(URI url, HttpAccess access) {
        return new RequestSender(checked(url), HttpClientSource.own(null, TIMEOUT), access, CallLimit.atLeast(TIMEOUT));
    }

    private static RequestSender sender(URI url, HttpAccess access, HttpClient client, Duration callTimeout) {
        if (callTimeout.compareTo(MIN_CALL) < 0 || callTimeout.compareTo(HttpProtocol.MAX_CALL) > 0) {
            throw new IllegalArgumentException("callTimeout must be between PT0.01S and PT10M, was " + callTimeout);
        }
        return new RequestSender(
                checked(url), HttpClientSource.given(client, access), access, CallLimit.exactly(callTimeout));
    }

    static RequestSender sender(URI url, Settings settings, Duration timeout) {
        return sender(url, settings, CallLimit.exactly(timeout));
    }

    static RequestSender sender(URI url, Settings settings, CallLimit limit) {
        checked(url);
        HttpAccess access = EndpointSettings.access(settings);
        return new RequestSender(url, EndpointSettings.clients(url, settings, access, limit.own()), access, limit);
    }

    /** The messages leave the URL out, because it may contain a secret. */
    private static URI checked(URI url) {
        String forms = "The URL of an endpoint must be http://host:port/path or https://host:port/path";
        if (!"http".equalsIgnoreCase(url.getScheme()) && !"https".equalsIgnoreCase(url.getScheme())) {
            throw new ConfigurationException(forms + ", but has another scheme");
        }
        Addresses.check("The URL of an endpoint", url.toString());
        if (url.getHost() == null || url.getPort() == 0 || url.getPort() > 65_535) {
            throw new ConfigurationException(
                    forms + ", but has no valid host and port. The name of a host cannot contain underscores");
        }
        if (url.getRawUserInfo() != null || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new ConfigurationException(forms + ", without user info, query and fragment. Correct the URL for "
                    + url.getHost() + ", and put the secret into its own setting");
        }
        return url;
    }
}
