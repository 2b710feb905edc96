package io.coordkit.txn.http;

import io.coordkit.internal.concurrent.Threads;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Provides the {@link HttpClient} of one endpoint: the application's client, or one that this class builds.
 *
 * <p>Idle connections can be lost without notice, for example if a firewall forgets them. Each of them would then make
 * one call fail. The JDK has no way to drop them, so this class replaces its own client as a whole. Thread-safe.
 */
final class HttpClientSource {
    private static final int THREADS = 4;

    /** Null if the client belongs to the application. */
    private final @Nullable Supplier<HttpClient> factory;

    /** Null after the close. */
    private final AtomicReference<@Nullable HttpClient> current;

    private HttpClientSource(HttpClient first, @Nullable Supplier<HttpClient> factory) {
        this.current = new AtomicReference<>(first);
        this.factory = factory;
    }

    /** @param tls null for the JVM's defaults */
    static HttpClientSource own(@Nullable SSLContext tls, Duration connectTimeout) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(connectTimeout)
                .executor(Threads.ofOpener().pool("coordkit-http-client", THREADS));
        if (tls != null) {
            builder.sslContext(tls);
        }
        return new HttpClientSource(builder.build(), builder::build);
    }

    /** @throws IllegalArgumentException if the client would send calls elsewhere, or without their secret */
    static HttpClientSource given(HttpClient client, HttpAccess access) {
        if (client.followRedirects() != HttpClient.Redirect.NEVER) {
            throw new IllegalArgumentException(
                    "The HttpClient follows redirects. Build it with followRedirects(HttpClient.Redirect.NEVER)");
        }
        if (client.authenticator().isPresent() && !access.secrets().isEmpty()) {
            throw new IllegalArgumentException("The HttpClient has an Authenticator, so the JDK may leave out the"
                    + " header with the secret. Build it without an Authenticator");
        }
        return new HttpClientSource(client, null);
    }

    /** Empty after the close. */
    Optional<HttpClient> current() {
        return Optional.ofNullable(current.get());
    }

    boolean isCurrent(HttpClient client) {
        return client.equals(current.get());
    }

    /** Lets later calls use new connections. Running calls can still be answered on the old ones. */
    void replace(HttpClient old) {
        if (factory != null && isCurrent(old)) {
            HttpClient next = factory.get();
            HttpClient unused = current.compareAndSet(old, next) ? old : next;
            unused.shutdown();
        }
    }

    void close() {
        HttpClient last = current.getAndSet(null);
        if (last != null && factory != null) {
            last.shutdown(); // its method close would wait for running calls
        }
    }
}
