package io.coordkit.spring;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import org.jspecify.annotations.Nullable;

/**
 * Observes calls to the participants of a transaction, so that their spans belong to the request that began the
 * transaction. Micrometer's interceptor for gRPC replaces the header {@code traceparent}. Without this class, it would
 * begin another trace for each confirm, because confirms are sent on threads of the coordinator. Thread-safe.
 */
record BranchTraces(ObservationRegistry observations) implements ClientInterceptor {
    private static final String NAME = "coordkit.txn.branch";
    private static final Metadata.Key<String> TRACEPARENT = key("traceparent");

    /** Returns the channel with observed calls. Its own interceptors run inside the observation. */
    static Channel observed(Channel channel, ObservationRegistry observations) {
        return ClientInterceptors.intercept(channel, new BranchTraces(observations));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall<>() {
            private @Nullable ClientCall<Q, R> call;

            // The next interceptors look for the current observation when they create their call.
            @Override
            protected ClientCall<Q, R> delegate() {
                ClientCall<Q, R> created = call;
                if (created == null) {
                    created = next.newCall(method, options);
                    call = created;
                }
                return created;
            }

            @Override
            public void start(Listener<R> listener, Metadata headers) {
                if (!headers.containsKey(TRACEPARENT)) {
                    super.start(listener, headers);
                    return;
                }
                Observation branch = begin(method, headers);
                branch.scoped(() -> delegate().start(new Ending<>(listener, branch), headers));
            }
        };
    }

    private Observation begin(MethodDescriptor<?, ?> method, Metadata headers) {
        ReceiverContext<Metadata> context = new ReceiverContext<>((carrier, name) -> carrier.get(key(name)));
        context.setCarrier(headers);
        return Observation.createNotStarted(NAME, () -> context, observations)
                .lowCardinalityKeyValue("method", String.valueOf(method.getBareMethodName()))
                .start();
    }

    private static final class Ending<R> extends SimpleForwardingClientCallListener<R> {
        private final Observation branch;

        Ending(ClientCall.Listener<R> listener, Observation branch) {
            super(listener);
            this.branch = branch;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                branch.error(status.asException());
            }
            branch.stop();
            super.onClose(status, trailers);
        }
    }
}
