package io.coordkit.etcd.internal;

import io.coordkit.config.internal.Credentials;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives all calls and watches of a connection the token of one login. When etcd rejects the token, because it has
 * expired or the password was changed, the next call logs in with the current password, and the others wait for it.
 * jetcd would log in for each waiting call, and each login costs etcd a bcrypt check.
 *
 * <p>This class does not retry the rejected call. jetcd and the callers do that. Thread-safe.
 */
final class SharedLogin implements ClientInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    /** The member that got the login may hang. After this time, a call sends it to the next member too. */
    private static final Duration RESEND_AFTER = Duration.ofSeconds(1);

    private final Credentials account;
    private @Nullable CompletableFuture<String> current;
    private long sentAt;

    SharedLogin(Credentials account) {
        this.account = account;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        TokenOfCall token = new TokenOfCall(next);
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withCallCredentials(token))) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Rejections<>(listener, token), headers);
            }
        };
    }

    private CompletableFuture<String> token(Channel channel) {
        CompletableFuture<String> token;
        synchronized (this) {
            long now = System.nanoTime();
            if (current == null || current.isCompletedExceptionally()) {
                current = new CompletableFuture<>();
            } else if (current.isDone() || now - sentAt < RESEND_AFTER.toNanos()) {
                return current;
            }
            sentAt = now;
            token = current;
        }
        // Outside the caller's context, whose cancellation would end the login for all.
        Context.ROOT.run(() -> logIn(channel, token));
        return token;
    }

    /** A late rejection of an earlier token leaves the current one alone. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private synchronized void forget(@Nullable CompletableFuture<String> rejected) {
        if (current == rejected) {
            current = null;
        }
    }

    private void logIn(Channel channel, CompletableFuture<String> token) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(account.user().orElseThrow())
                .setPassword(account.password().orElseThrow())
                .build();
        ClientCall<AuthenticateRequest, AuthenticateResponse> call =
                channel.newCall(AuthGrpc.getAuthenticateMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(AuthenticateResponse answer) {
                        token.complete(answer.getToken());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!token.isDone()) {
                            token.completeExceptionally(status.asRuntimeException());
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }

    /** Delays one call until there is a token, and remembers which one it got. */
    private final class TokenOfCall extends CallCredentials {
        private final Channel channel;
        private volatile @Nullable CompletableFuture<String> used;

        TokenOfCall(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
            CompletableFuture<String> login = token(channel);
            used = login;
            var _ = login.whenComplete((token, failure) -> {
                if (failure == null) {
                    Metadata headers = new Metadata();
                    headers.put(TOKEN, token);
                    call.apply(headers);
                } else {
                    call.fail(Status.UNAUTHENTICATED.withCause(failure));
                }
            });
        }
    }

    private final class Rejections<A> extends SimpleForwardingClientCallListener<A> {
        private final TokenOfCall token;

        Rejections(ClientCall.Listener<A> listener, TokenOfCall token) {
            super(listener);
            this.token = token;
        }

        /** etcd rejects a watch in a message. Older versions call an expired token "permission denied" there. */
        @Override
        public void onMessage(A message) {
            if (message instanceof WatchResponse watch && watch.getCreated() && watch.getCanceled()) {
                forget(token.used);
            }
            super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (EtcdFailures.isTokenRejected(status)) {
                forget(token.used);
            }
            super.onClose(status, trailers);
        }
    }
}
