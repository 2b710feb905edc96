package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The TLS settings {@code ca}, {@code keystore} and {@code keystore-password}. They define which servers a client
 * trusts and which certificate it sends. Immutable.
 *
 * @param trust the trusted certificates, from the PEM file that {@code ca} names. If empty, the client trusts the
 *     certificates that Java trusts
 * @param keys the client's certificate and its key, from the PKCS#12 or JKS file that {@code keystore} names.
 *     {@code keystore-password} opens this file. If empty, the client sends no certificate
 */
public record TlsSettings(Optional<TrustManagerFactory> trust, Optional<KeyManagerFactory> keys) {
    /** No TLS settings: the client trusts the certificates that Java trusts, and sends no certificate of its own. */
    public static final TlsSettings NONE = new TlsSettings(Optional.empty(), Optional.empty());

    /**
     * Reads the settings, and the files that they name. If these files are replaced later, new connections use them.
     *
     * @throws ConfigurationException if a file cannot be used; the message names the file
     */
    public static TlsSettings of(Settings settings) {
        char[] password =
                StoreSetting.KEYSTORE_PASSWORD.find(settings).orElse("").toCharArray();
        return new TlsSettings(
                StoreSetting.CA.find(settings).map(file -> trust(StoreSetting.CA.key(settings), Path.of(file))),
                StoreSetting.KEYSTORE
                        .find(settings)
                        .map(file -> keys(StoreSetting.KEYSTORE.key(settings), Path.of(file), password)));
    }

    /**
     * Throws an exception if {@code ca} or {@code keystore} is set. Call this method for a connection without TLS,
     * because such a connection would silently ignore the two settings.
     *
     * @param address the server's address, for the message
     * @param remedy what the user can do, for example {@code make the URI begin with rediss}
     * @throws ConfigurationException if {@code ca} or {@code keystore} is set
     */
    public void refuseWithoutTls(String address, String remedy) {
        if (trust.isPresent() || keys.isPresent()) {
            throw new ConfigurationException(address + ": ca and keystore are for TLS; " + remedy);
        }
    }

    private static TrustManagerFactory trust(String key, Path file) {
        try {
            return TlsFiles.trust(file);
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigurationException(key + " '" + file + "' must be a PEM file of certificates: " + e, e);
        }
    }

    private static KeyManagerFactory keys(String key, Path file, char[] password) {
        try {
            return TlsFiles.keyStore(file, password);
        } catch (KeyException e) {
            throw new ConfigurationException(key + " cannot be used: " + e.getMessage(), e);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new ConfigurationException(
                    key + " '" + file + "' cannot be opened with " + key + "-password: " + e, e);
        }
    }
}
