package io.coordkit.internal.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Reads the files for TLS. All methods throw if a file cannot be used now. Later, each new connection gets what the files
 * contained a second ago at most. Open connections keep their certificates. The factories need no {@code init}.
 */
public final class TlsFiles {
    private TlsFiles() {}

    /** Trusts the authorities in a PEM file. */
    public static TrustManagerFactory trust(Path ca) throws IOException, GeneralSecurityException {
        return new ReloadedTrust(ReloadedValue.from(List.of(ca), isRenewal -> {
                    KeyStore store = emptyStore();
                    for (Certificate authority : PemReader.certificates(ca)) {
                        store.setCertificateEntry("ca-" + store.size(), authority);
                    }
                    TrustManagerFactory factory = trustFactory();
                    factory.init(store);
                    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
                }))
                .asFactory(trustFactory());
    }

    /** Shows the certificate of a PEM file, with its intermediate authorities. The key has the form PKCS#8. */
    public static KeyManagerFactory keys(Path certificate, Path key) throws IOException, GeneralSecurityException {
        char[] password = "only in memory".toCharArray();
        return keys(List.of(certificate, key), password, isRenewal -> {
            Certificate[] chain = PemReader.certificates(certificate);
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "own", PemReader.privateKey(key, chain[0].getPublicKey().getAlgorithm()), password, chain);
            return store;
        });
    }

    /** Shows a certificate of a PKCS#12 or JKS file. */
    public static KeyManagerFactory keyStore(Path file, char[] password) throws IOException, GeneralSecurityException {
        return keys(List.of(file), password, isRenewal -> KeyStore.getInstance(file.toFile(), password));
    }

    private static KeyManagerFactory keys(List<Path> files, char[] password, ReloadedValue.Loader<KeyStore> stores)
            throws IOException, GeneralSecurityException {
        AtomicLong versions = new AtomicLong();
        return new ReloadedKeys(ReloadedValue.from(files, isRenewal -> {
                    KeyStore store = stores.load(isRenewal);
                    OwnCertificates.check(store, password, files, isRenewal);
                    KeyManagerFactory factory = keyFactory();
                    factory.init(store, password);
                    return new ReloadedKeys.Version(
                            versions.incrementAndGet(), (X509ExtendedKeyManager) factory.getKeyManagers()[0]);
                }))
                .asFactory(keyFactory());
    }

    private static TrustManagerFactory trustFactory() throws GeneralSecurityException {
        return TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    }

    private static KeyManagerFactory keyFactory() throws GeneralSecurityException {
        return KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
