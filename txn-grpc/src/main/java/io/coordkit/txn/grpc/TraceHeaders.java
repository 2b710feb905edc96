package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.LogContext;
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

/** Carries the trace of the W3C in the metadata of a call. */
final class TraceHeaders {
    private static final Context.Key<String> RECEIVED = Context.keyWithDefault("coordkit-traceparent", "");

    private TraceHeaders() {}

    /** Returns an interceptor that sends this trace, unless it is empty. */
    static ClientInterceptor sending(String trace) {
        Metadata metadata = new Metadata();
        if (!trace.isEmpty()) {
            metadata.put(BranchClientInterceptor.TRACEPARENT, trace);
        }
        return MetadataUtils.newAttachHeadersInterceptor(metadata);
    }

    /** Returns the current gRPC context, with the trace of these metadata. */
    static Context received(Metadata metadata) {
        String trace = metadata.get(BranchClientInterceptor.TRACEPARENT);
        return Context.current().withValue(RECEIVED, trace == null ? "" : trace);
    }

    /** Returns the service with an interceptor that receives the trace of each call. */
    static BindableService before(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
                return Contexts.interceptCall(received(metadata), call, metadata, next);
            }
        });
    }

    /** The trace that the client of the current call has sent; empty if there is none. */
    static String ofClient() {
        return RECEIVED.get();
    }

    /** The trace of this thread, if the application's own interceptors have set one. Otherwise, that of the client. */
    static LogContext context(String gid) {
        LogContext here = LogContext.here(gid);
        return here.traceparent().isEmpty() ? new LogContext(gid, ofClient()) : here;
    }
}
