package io.coordkit.txn.grpc;

import io.coordkit.internal.server.WrongSecrets;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the shared secret to the calls of clients, and checks the secret on servers. Thread-safe. */
final class SecretHeader {
    private static final Logger log = LoggerFactory.getLogger(SecretHeader.class);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private SecretHeader() {}

    /** Returns a channel that adds the secret to every call. */
    static Channel on(Channel channel, Access access) {
        return access.secrets().isEmpty() ? channel : ClientInterceptors.intercept(channel, new Sending(access));
    }

    /** Returns a service that rejects calls without the secret. */
    static BindableService before(BindableService service, Access access) {
        return access.secrets().isEmpty() ? service : () -> ServerInterceptors.intercept(service, new Checking(access));
    }

    private record Sending(Access access) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata metadata) {
                    metadata.put(AUTHORIZATION, access.secrets().authorization());
                    super.start(listener, metadata);
                }
            };
        }
    }

    /** Rejects calls without a correct secret. */
    private static final class Checking implements ServerInterceptor {
        private final Access access;
        private final WrongSecrets wrongSecrets = new WrongSecrets(log, System::nanoTime);

        Checking(Access access) {
            this.access = access;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
            String sent = metadata.get(AUTHORIZATION);
            if (access.secrets().admits(sent)) {
                return next.startCall(call, metadata);
            }
            String explanation = wrongSecrets.report(
                    call.getMethodDescriptor().getFullMethodName(), peer(call.getAttributes()), sent != null);
            call.close(Status.UNAUTHENTICATED.withDescription(explanation), new Metadata());
            return new ServerCall.Listener<>() {};
        }

        private static Object peer(Attributes attributes) {
            Object address = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            return address == null ? "an unknown address" : address;
        }
    }
}
