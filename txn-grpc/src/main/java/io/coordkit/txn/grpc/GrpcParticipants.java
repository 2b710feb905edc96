package io.coordkit.txn.grpc;

import io.coordkit.internal.admission.CallLimit;
import io.coordkit.txn.spi.BranchEndpoint;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerInterceptors;
import java.time.Duration;
import java.util.Map;

/**
 * Lets coordinators call participants in other processes, by the gRPC service {@code coordkit.txn.v1.Participant}.
 *
 * <p><b>Promised:</b> a reply is "done" or a refusal only if the participant itself said so. If the connection is cut,
 * the call times out, or a proxy answers with a status of its own, there is no reply. The coordinator then retries the
 * call.
 *
 * <p>A try whose result is needed has a gRPC method of its own, {@code TryForResult}. A server without this method
 * answers it with the status UNIMPLEMENTED, and runs no try. For this method only, that status counts as a refusal.
 *
 * <p>The gid, the branch, the epoch, the deadline and the coordinator are in the metadata of each call. Interceptors
 * can use them for logs and routing.
 *
 * <p>A connection can be lost without notice to either side. So if a call is given up after 4 s or more, and no other
 * call on the channel was answered in the meantime, the next call opens a new connection.
 *
 * <p><b>Not promised:</b> encryption. Configure it on the channel and the server. A client with {@link Access} to the
 * service can confirm and cancel the branches of every coordinator.
 *
 * <p>All returned objects are thread-safe.
 *
 * <h2>Your own channel</h2>
 *
 * <p>To call through your own channel, for example for service discovery, pass {@code endpoint(channel, access)} to
 * {@code CoordkitConfig.withClients} under a name such as {@code stock}, and set
 * {@code coordkit.tcc.participants.stock=app:stock}. {@code GrpcInquiries}, {@code GrpcSagas} and {@code GrpcMessages}
 * have the endpoints and services for outcome queries, sagas and messages.
 *
 * <p>With gRPC's option {@code directExecutor()}, a channel or server handles about twice as many calls per second. But
 * all code then runs on gRPC's network threads, and must never block. So set the option only if nothing but a
 * {@code Coordkit} instance, a coordinator or a {@code GuardedParticipant} uses the channel or server. Your
 * interceptors must not block either.
 *
 * <h2>Your own server</h2>
 *
 * <p>To serve a participant that you have opened yourself, such as an {@code XaParticipant}, add {@code service} to
 * your server. Do not add it to a server on which a {@code Coordkit} instance already serves TCC participants: both
 * services have the same name, so the server would keep only the last.
 */
public final class GrpcParticipants {
    static final CallLimit DEFAULT_LIMIT = CallLimit.atLeast(Duration.ofSeconds(5));

    private GrpcParticipants() {}

    /**
     * Returns an endpoint that calls participants through this channel. A call may take as long as its coordinator
     * waits, and at least 5 s. The caller closes the channel.
     *
     * @param access contains the secret that the service requires; {@link Access#open} if it requires none
     */
    public static BranchEndpoint endpoint(Channel channel, Access access) {
        return endpoint(channel, access, DEFAULT_LIMIT);
    }

    /**
     * Returns an endpoint that calls participants through this channel. The caller closes the channel.
     *
     * @param access contains the secret that the service requires; {@link Access#open} if it requires none
     * @param callTimeout how long a call may take, even if its coordinator would wait longer; 10 ms to 10 minutes
     */
    public static BranchEndpoint endpoint(Channel channel, Access access, Duration callTimeout) {
        return endpoint(channel, access, checked(callTimeout));
    }

    private static BranchEndpoint endpoint(Channel channel, Access access, CallLimit limit) {
        GeneratedCode.load();
        return GrpcEndpoint.onGivenChannel(channel, access, limit, () -> {});
    }

    static CallLimit checked(Duration callTimeout) {
        if (callTimeout.compareTo(Duration.ofMillis(10)) < 0 || callTimeout.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException("callTimeout must be between PT0.01S and PT10M, was " + callTimeout);
        }
        return CallLimit.exactly(callTimeout);
    }

    /**
     * Returns the gRPC service for these participants, with the interceptors that it needs. Add it to a server. The
     * caller closes the participants.
     *
     * @param participants the participants by name
     * @param access tells which clients may call
     */
    public static BindableService service(Map<String, BranchEndpoint> participants, Access access) {
        GeneratedCode.load();
        ParticipantService service = new ParticipantService(participants);
        return SecretHeader.before(() -> ServerInterceptors.intercept(service, new BranchServerInterceptor()), access);
    }
}
