package io.coordkit.zookeeper.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.config.internal.TlsKeys;
import io.coordkit.internal.logging.Causes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception.SSLContextException;
import org.apache.zookeeper.common.ZKConfig;

/**
 * Configures TLS for ZooKeeper's client from the settings {@code ca}, {@code keystore} and {@code keystore-password}.
 */
final class ZooKeeperTls {
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(6);

    /** The allowed versions of TLS. By default, the client allows only one, and which one depends on its version. */
    private static final String PROTOCOLS = "TLSv1.3,TLSv1.2";

    /**
     * The greatest size of one answer, in bytes. With ZooKeeper's default of 1 MiB, a longer list of locks would end
     * the session, and all locks of the client would be lost.
     */
    private static final String MAX_ANSWER_BYTES = Integer.toString(256 * 1024 * 1024);

    private ZooKeeperTls() {}

    /**
     * Creates the configuration of the client for this address. Checks the settings as far as this is possible without
     * a connection.
     */
    static ZKClientConfig config(ZooKeeperAddress address, Settings settings, String keyStart) {
        Optional<String> ca = StoreSetting.CA.after(keyStart).find(settings);
        Optional<String> keyStore = StoreSetting.KEYSTORE.after(keyStart).find(settings);
        Optional<String> password =
                StoreSetting.KEYSTORE_PASSWORD.after(keyStart).find(settings);
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKConfig.JUTE_MAXBUFFER, MAX_ANSWER_BYTES);
        if (!address.tls()) {
            TlsKeys.refuse(settings, keyStart, address.toString(), "make the URI begin with zks instead of zk");
            return config;
        }
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        try (ClientX509Util names = new ClientX509Util()) {
            config.setProperty(names.getSslEnabledProtocolsProperty(), PROTOCOLS);
            String newest = names.getSslProtocolProperty();
            config.setProperty(newest, config.getProperty(newest, "TLSv1.3"));
            ca.ifPresent(file -> {
                config.setProperty(names.getSslTruststoreLocationProperty(), file);
                config.setProperty(names.getSslTruststoreTypeProperty(), "PEM");
            });
            keyStore.ifPresent(file -> config.setProperty(names.getSslKeystoreLocationProperty(), file));
            password.ifPresent(secret -> config.setProperty(names.getSslKeystorePasswdProperty(), secret));
            names.createSSLContext(config);
        } catch (SSLContextException e) {
            throw new ConfigurationException(
                    settings.fullKey(keyStart) + "ca "
                            + ca.map(file -> "'" + file + "' ").orElse("(not set) ") + "or "
                            + settings.fullKey(keyStart) + "keystore "
                            + keyStore.map(file -> "'" + file + "' ").orElse("(not set) ") + "cannot be used: "
                            + Causes.root(e).getMessage(),
                    e);
        }
        return config;
    }

    /**
     * Tries a TLS handshake with the servers. This is necessary to report why a handshake fails, because ZooKeeper's
     * client writes the reason only to the log.
     *
     * @throws BackendUnreachableException if no handshake succeeds and at least one server has refused it
     */
    static void requireHandshake(ZooKeeperAddress address, ZKClientConfig config) {
        List<SSLException> refusals = new ArrayList<>();
        try (ClientX509Util names = new ClientX509Util()) {
            SSLContext context = names.createSSLContext(config);
            for (InetSocketAddress server : new ConnectStringParser(address.servers()).getServerAddresses()) {
                try {
                    shakeHands(server, context);
                    return;
                } catch (SSLException e) {
                    refusals.add(e);
                } catch (IOException away) {
                    // No error here: the client will connect to another server, or report that no server answers.
                }
            }
        } catch (SSLContextException e) {
            throw new ConfigurationException(
                    address + " cannot be used: " + Causes.root(e).getMessage(), e);
        }
        if (!refusals.isEmpty()) {
            throw new BackendUnreachableException(
                    address + " cannot be used: " + Causes.root(refusals.get(0)).getMessage(), refusals.get(0));
        }
    }

    private static void shakeHands(InetSocketAddress server, SSLContext context) throws IOException {
        int millis = (int) HANDSHAKE_TIMEOUT.toMillis();
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), millis);
            socket.setSoTimeout(millis);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            shakeHands(socket);
        }
    }

    private static void shakeHands(SSLSocket socket) throws IOException {
        try {
            socket.startHandshake();
            // In TLS 1.3, the server checks the client's certificate only after the handshake. So a command is
            // sent and its reply is read.
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().read();
        } catch (SocketException | SSLHandshakeException e) {
            if (Causes.root(e) instanceof GeneralSecurityException) {
                throw e; // this client does not trust the server
            }
            // A server that refuses the client closes the connection at once, and its reason may be lost.
            SSLException refusal = new SSLException("the server has ended the TLS handshake (" + e.getMessage()
                    + "). It may require a client's certificate, or not trust the one in the keystore");
            refusal.addSuppressed(e);
            throw refusal;
        }
    }
}
