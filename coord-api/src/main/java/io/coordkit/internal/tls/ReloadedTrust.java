package io.coordkit.internal.tls;

import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509ExtendedTrustManager;

/** Leaves each check, also that of the host name, to the trust manager for the current file. Thread-safe. */
final class ReloadedTrust extends X509ExtendedTrustManager {
    private final ReloadedValue<X509ExtendedTrustManager> current;

    ReloadedTrust(ReloadedValue<X509ExtendedTrustManager> current) {
        this.current = current;
    }

    /** Most clients take only a factory. */
    TrustManagerFactory asFactory(TrustManagerFactory model) {
        TrustManagerFactorySpi fixed = new TrustManagerFactorySpi() {
            @Override
            protected void engineInit(KeyStore ignored) {}

            @Override
            protected void engineInit(ManagerFactoryParameters ignored) {}

            @Override
            protected TrustManager[] engineGetTrustManagers() {
                return new TrustManager[] {ReloadedTrust.this};
            }
        };
        return new TrustManagerFactory(fixed, model.getProvider(), model.getAlgorithm()) {};
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current.get().checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        current.get().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        current.get().checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current.get().checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        current.get().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        current.get().checkServerTrusted(chain, type, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.get().getAcceptedIssuers();
    }
}
