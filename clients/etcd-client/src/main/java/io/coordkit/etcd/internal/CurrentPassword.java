package io.coordkit.etcd.internal;

import io.coordkit.config.internal.Credentials;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;

/**
 * Puts the current password into each login. jetcd logs in again when etcd rejects its token, which happens when the
 * token has expired or the password was changed. But jetcd only knows the password with which it was built.
 */
final class CurrentPassword implements ClientInterceptor {
    private final Credentials account;

    CurrentPassword(Credentials account) {
        this.account = account;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            @SuppressWarnings("unchecked") // the message keeps its type
            public void sendMessage(Q message) {
                super.sendMessage(message instanceof AuthenticateRequest login ? (Q) renewed(login) : message);
            }
        };
    }

    private AuthenticateRequest renewed(AuthenticateRequest login) {
        return login.toBuilder().setPassword(account.password().orElseThrow()).build();
    }
}
