package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.LogContext;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Adds the data about a call's branch and coordinator to the call's metadata, and the trace in which the transaction
 * began. Thread-safe.
 */
final class BranchClientInterceptor implements ClientInterceptor {
    /** The trace context of the W3C. */
    static final Metadata.Key<String> TRACEPARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    static final CallOptions.Key<BranchHeaders> HEADERS = CallOptions.Key.create("coordkit-branch-headers");

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata metadata) {
                BranchHeaders headers = options.getOption(HEADERS);
                if (headers != null) {
                    headers.writeTo(metadata);
                    String trace = LogContext.currentTrace();
                    if (!trace.isEmpty() && !metadata.containsKey(TRACEPARENT)) {
                        metadata.put(TRACEPARENT, trace);
                    }
                }
                super.start(listener, metadata);
            }
        };
    }
}
