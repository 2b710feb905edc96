package io.coordkit.txn.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Reads the data about a call's branch and coordinator from the metadata, and stores them in the call's gRPC context. A
 * call without valid metadata gets the status INVALID_ARGUMENT. Coordinators do not treat that status as a refusal.
 * Thread-safe.
 */
final class BranchServerInterceptor implements ServerInterceptor {
    static final Context.Key<BranchHeaders> HEADERS = Context.key("coordkit-branch-headers");

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        BranchHeaders headers;
        try {
            headers = BranchHeaders.readFrom(metadata);
        } catch (IllegalArgumentException e) {
            call.close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).withCause(e), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Context context = TraceHeaders.received(metadata).withValue(HEADERS, headers);
        return Contexts.interceptCall(context, call, metadata, next);
    }
}
