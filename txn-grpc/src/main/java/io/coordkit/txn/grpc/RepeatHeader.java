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

/** Carries {@link io.coordkit.saga.spi.SagaCall#isRepeat} in the metadata of a call. */
final class RepeatHeader implements ServerInterceptor {
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("coordkit-repeat", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> RECEIVED = Context.keyWithDefault(KEY.name(), false);

    private RepeatHeader() {}

    static ClientInterceptor sending(boolean isRepeat) {
        Metadata headers = new Metadata();
        if (isRepeat) {
            headers.put(KEY, "1");
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    static BindableService before(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new RepeatHeader());
    }

    /** Whether the call that this thread serves is a repeat. */
    static boolean isReceived() {
        return RECEIVED.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return "1".equals(headers.get(KEY))
                ? Contexts.interceptCall(Context.current().withValue(RECEIVED, true), call, headers, next)
                : next.startCall(call, headers);
    }
}
