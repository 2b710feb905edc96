package io.coordkit.txn.grpc;

import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.MetadataUtils;
import java.util.Objects;

/** Carries optional values in the metadata of a call, where processes of release 8 also send and expect them. */
final class OptionalHeaders implements ServerInterceptor {
    /** {@code 1} for {@link io.coordkit.saga.spi.SagaCall#isRepeat}. */
    static final Metadata.Key<String> REPEAT = key("coordkit-repeat");

    /** {@code 1} for {@link io.coordkit.saga.spi.SagaCall#isActionDone}. */
    static final Metadata.Key<String> ACTION_DONE = key("coordkit-action-done");

    static final Metadata.Key<String> PARTICIPANT = key("coordkit-participant");
    static final Metadata.Key<String> PAYLOAD_HASH = key("coordkit-payload-hash");
    static final Metadata.Key<String> OF_MESSAGE = key("coordkit-headers");

    private static final Context.Key<Metadata> RECEIVED = Context.keyWithDefault("coordkit-headers", new Metadata());

    private OptionalHeaders() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Sends nothing for an empty value. */
    static ClientInterceptor sending(Metadata.Key<String> key, String value) {
        Metadata headers = new Metadata();
        if (!value.isEmpty()) {
            headers.put(key, value);
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    static BindableService before(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new OptionalHeaders());
    }

    /** The value in the call that this thread serves; empty if it has none. */
    static String received(Metadata.Key<String> key) {
        return Objects.requireNonNullElse(RECEIVED.get().get(key), "");
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(Context.current().withValue(RECEIVED, headers), call, headers, next);
    }
}
