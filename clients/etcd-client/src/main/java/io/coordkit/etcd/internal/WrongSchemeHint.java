package io.coordkit.etcd.internal;

import io.coordkit.internal.logging.LogText;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.regex.Pattern;

/**
 * Adds a hint to the failure of a call if the URI's scheme is the likely cause. When only one side uses TLS, etcd closes
 * the connection without a reason. A server that stops does the same, so the hint ends with the first answer from etcd.
 * Thread-safe.
 */
final class WrongSchemeHint implements ClientInterceptor {
    /** How gRPC and Netty describe a connection that was accepted, and then closed or answered in another protocol. */
    private static final Pattern BROKEN_HANDSHAKE = Pattern.compile(
            "Network closed|Connection reset|Broken pipe|ClosedChannel|frame was not SETTINGS|not an SSL/TLS record");

    private final String hint;
    private volatile boolean answered;

    WrongSchemeHint(EtcdAddress address) {
        this.hint = address.tls()
                ? "The port probably does not use TLS. If so, make the URI begin with etcd:// instead of etcds://"
                : "The port probably expects TLS. If so, make the URI begin with etcds:// instead of etcd://";
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (answered) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Hinting<>(listener), headers);
            }
        };
    }

    private Status withHint(Status status) {
        Throwable cause = status.getCause();
        String reason = LogText.brief(String.valueOf(status.getDescription()))
                + (cause == null ? "" : ": " + LogText.brief(cause));
        return !answered && BROKEN_HANDSHAKE.matcher(reason).find()
                ? status.withDescription(reason + ". " + hint)
                : status;
    }

    private final class Hinting<A> extends SimpleForwardingClientCallListener<A> {
        Hinting(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            answered = true;
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            super.onClose(withHint(status), trailers);
        }
    }
}
