package io.coordkit.etcd.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.TlsKeys;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.logging.LogText;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * Opens a jetcd client with short timeouts and regular checks of the connection. It reads the settings {@code ca},
 * {@code keystore}, {@code keystore-password}, {@code user}, {@code password} and {@code password-file}.
 */
public final class EtcdConnection {
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PING_EVERY = Duration.ofSeconds(10); // the minimum that gRPC allows
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    private static final long RETRY_MILLIS = 10;

    private EtcdConnection() {}

    /**
     * Opens a client and passes it to its owner, which closes it later. If {@code owner} throws an exception, this
     * method closes the client.
     *
     * @param keyStart the prefix before the key of each setting, such as {@code worker-}; may be empty
     * @throws ConfigurationException if a setting cannot be used, or the versions of the libraries do not fit together
     */
    public static <T> T open(EtcdAddress address, Settings settings, String keyStart, Function<Client, T> owner) {
        return VersionConflict.explaining(() -> {
            Client client = builder(address, settings, keyStart).build();
            try {
                return owner.apply(client);
            } catch (RuntimeException | LinkageError e) {
                client.close();
                throw e;
            }
        });
    }

    private static ClientBuilder builder(EtcdAddress address, Settings settings, String keyStart) {
        Credentials account = address.account(settings, keyStart);
        TlsSettings tls = TlsKeys.read(settings, keyStart);
        if (!address.tls()) {
            TlsKeys.refuse(settings, keyStart, address.toString(), "make the URI begin with etcds instead of etcd");
        }
        List<ClientInterceptor> interceptors =
                new ArrayList<>(List.of(new Deadlines(), new DirectAnswers(), new WrongSchemeHint(address)));
        if (account.user().isPresent()) {
            interceptors.add(new SharedLogin(account)); // the last one runs first, so logins pass the others too
        }
        ClientBuilder builder = Client.builder()
                .endpoints(address.endpoints())
                .waitForReady(false)
                .connectTimeout(CONNECT_TIMEOUT)
                .keepaliveTime(PING_EVERY)
                .keepaliveTimeout(PING_TIMEOUT)
                .keepaliveWithoutCalls(false) // etcd closes the connections of idle clients that ping
                .retryDelay(RETRY_MILLIS)
                .retryMaxDelay(RETRY_MILLIS * 10)
                .interceptors(interceptors);
        if (address.tls()) {
            builder.sslContext(context(tls));
        }
        return builder;
    }

    private static SslContext context(TlsSettings tls) {
        try {
            SslContextBuilder context = GrpcSslContexts.forClient();
            tls.trust().ifPresent(context::trustManager);
            tls.keys().ifPresent(context::keyManager);
            return context.build();
        } catch (SSLException e) {
            throw new ConfigurationException("ca or keystore cannot be used for etcd: " + LogText.brief(e), e);
        }
    }

    /**
     * Handles answers on the thread that reads them from the network. gRPC would wake another thread for each part of an
     * answer. So code that continues after a call must never block.
     */
    private static final class DirectAnswers implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withExecutor(Runnable::run));
        }
    }

    /**
     * Gives each call a deadline, except for watches. jetcd itself sets no deadline. A call could then wait in the
     * client for hours, and take effect when etcd is available again.
     */
    private static final class Deadlines implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean endless = "etcdserverpb.Watch".equals(method.getServiceName());
            return next.newCall(
                    method,
                    endless ? options : options.withDeadlineAfter(CALL_DEADLINE.toNanos(), TimeUnit.NANOSECONDS));
        }
    }
}
