package io.coordkit.samples.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a program. A thread reads the files again and again, and new connections use what it finds. Open
 * connections keep their certificates. If a file cannot be used, the last good certificates stay in use.
 * Thread-safe.
 */
public final class Certificates implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Certificates.class);

    private final Path ca;
    private final Optional<Identity> identity;
    private final AdvancedTlsX509KeyManager own = new AdvancedTlsX509KeyManager();
    private final AdvancedTlsX509TrustManager trusted;
    private final ScheduledExecutorService thread;

    private Certificates(Path ca, Optional<Identity> identity) throws GeneralSecurityException {
        this.ca = ca;
        this.identity = identity;
        this.trusted = AdvancedTlsX509TrustManager.newBuilder().build();
        thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread made = new Thread(task, "certificates");
            made.setDaemon(true);
            return made;
        });
    }

    /**
     * Reads the certificates.
     *
     * @param ca the certificates of the authorities to trust, as a PEM file
     * @param identity the program's own certificate; servers need one
     * @param every how often to read the files again
     * @throws IOException if a file cannot be read
     * @throws GeneralSecurityException if a file has no certificate or key, a certificate has expired, or the key
     *     belongs to another certificate
     */
    public static Certificates read(Path ca, Optional<Identity> identity, Duration every)
            throws IOException, GeneralSecurityException {
        Certificates certificates = new Certificates(ca, identity);
        try {
            certificates.read();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            certificates.close();
            throw e;
        }
        var _ = certificates.thread.scheduleWithFixedDelay(
                certificates::readAgain, every.toMillis(), every.toMillis(), TimeUnit.MILLISECONDS);
        return certificates;
    }

    private void read() throws IOException, GeneralSecurityException {
        trusted.updateTrustCredentials(PemFiles.authorities(ca));
        if (identity.isPresent()) {
            X509Certificate[] chain = PemFiles.chain(identity.get().certificate());
            own.updateIdentityCredentials(chain, PemFiles.key(identity.get().key(), chain[0]));
        }
    }

    private void readAgain() {
        try {
            read();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.warn(
                    "The certificates cannot be read again. The last ones stay in use. Correct the files: {}",
                    e.toString());
        }
    }

    /**
     * For servers.
     *
     * @param clientsToo whether clients need a certificate of a trusted authority too (mutual TLS)
     */
    public ServerCredentials server(boolean clientsToo) {
        return TlsServerCredentials.newBuilder()
                .keyManager(own)
                .trustManager(trusted)
                .clientAuth(clientsToo ? ClientAuth.REQUIRE : ClientAuth.NONE)
                .build();
    }

    /** For clients. They check that the server's certificate is for the host that they call. */
    public ChannelCredentials client() {
        TlsChannelCredentials.Builder credentials =
                TlsChannelCredentials.newBuilder().trustManager(trusted);
        if (identity.isPresent()) {
            credentials.keyManager(own);
        }
        return credentials.build();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
