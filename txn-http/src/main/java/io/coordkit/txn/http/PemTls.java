package io.coordkit.txn.http;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sets up TLS from PEM files. New connections follow changes of the files. */
final class PemTls {
    private PemTls() {}

    /**
     * Reads the files.
     *
     * @param ca the authorities to trust; null for those of the JVM
     * @param certificate the own certificate and its intermediate authorities; null for none
     * @param whose names the files in messages
     * @throws ConfigurationException if a file cannot be used
     */
    static SSLContext context(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key, String whose) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    certificate == null || key == null
                            ? null
                            : TlsFiles.keys(certificate, key).getKeyManagers(),
                    ca == null ? null : TlsFiles.trust(ca).getTrustManagers(),
                    null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigurationException("A file for TLS of " + whose + " cannot be used: " + e, e);
        }
    }
}
