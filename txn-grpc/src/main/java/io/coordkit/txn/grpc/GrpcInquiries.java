package io.coordkit.txn.grpc;

import io.coordkit.txn.spi.InquiryEndpoint;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Map;

/**
 * Lets participants ask a transaction log in another process for outcomes, by the gRPC service
 * {@code coordkit.txn.v1.Outcomes}.
 *
 * <p><b>Promised:</b> an answer always comes from the log. If the connection is cut, the outcome query times out, or
 * the server does not have that log, there is no answer. The participant then asks again.
 *
 * <p>A connection can be lost without notice to either side. So if an outcome query times out, and no other call on the
 * channel was answered in the meantime, the next call opens a new connection.
 *
 * <p><b>Not promised:</b> encryption. Configure it on the channel and the server. A client with {@link Access} to the
 * service can abort undecided transactions whose coordinator is gone.
 *
 * <p>All returned objects are thread-safe.
 */
public final class GrpcInquiries {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private GrpcInquiries() {}

    /**
     * Returns an endpoint that asks for outcomes through this channel. An outcome query times out after 5 s. The caller
     * closes the channel.
     *
     * @param access contains the secret that the service requires; {@link Access#open} if it requires none
     */
    public static InquiryEndpoint endpoint(Channel channel, Access access) {
        GeneratedCode.load();
        return new GrpcInquiryEndpoint(
                SecretHeader.on(channel, access), new EarlyReconnect(channel, System::nanoTime), TIMEOUT);
    }

    /**
     * Returns the gRPC service that answers outcome queries about these logs. Add it to a server. The caller closes the
     * endpoints.
     *
     * @param homes the endpoints that answer, by the name of the log
     * @param access tells which clients may ask
     */
    public static BindableService service(Map<String, InquiryEndpoint> homes, Access access) {
        GeneratedCode.load();
        return SecretHeader.before(OptionalHeaders.before(new OutcomeService(homes)), access);
    }
}
