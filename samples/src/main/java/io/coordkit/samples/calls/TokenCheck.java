package io.coordkit.samples.calls;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;

/** Rejects calls without a right token. Health checks need none. Thread-safe. */
public final class TokenCheck implements ServerInterceptor {
    private final Tokens tokens;

    /** Accepts all of these tokens, or every call if access is open. */
    public TokenCheck(Tokens tokens) {
        this.tokens = tokens;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        String sent = metadata.get(TokenSender.AUTHORIZATION);
        boolean allowed = tokens.isOpen()
                || HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                || (sent != null
                        && sent.startsWith(TokenSender.SCHEME)
                        && tokens.accepts(sent.substring(TokenSender.SCHEME.length())));
        if (allowed) {
            return next.startCall(call, metadata);
        }
        call.close(
                CallFailure.NO_ACCESS.status((sent == null ? "the call has no token" : "the call has a wrong token")
                        + "; send the metadata 'authorization: Bearer TOKEN' with the token of the service"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
