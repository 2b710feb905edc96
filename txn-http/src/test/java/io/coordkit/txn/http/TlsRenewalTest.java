package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.ANY_PORT;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tool replaces the files of a running server. The certificate named "client" plays the renewed one. */
@Tag("slow")
@Tag("extended")
class TlsRenewalTest {
    private final TestCertificates files = TestCertificates.create();
    private KeyStore renewed;
    private Path certificate;
    private Path key;

    @BeforeEach
    void copyFiles(@TempDir Path directory) throws IOException, GeneralSecurityException {
        renewed = KeyStore.getInstance(files.clientKeyStore().toFile(), TestCertificates.PASSWORD.toCharArray());
        certificate = Files.copy(files.serverCertificate(), directory.resolve("tls.crt"));
        key = Files.copy(files.serverKey(), directory.resolve("tls.key"));
    }

    @AfterEach
    void deleteFiles() {
        files.close();
    }

    private TxnServer start() throws IOException {
        return TxnServer.startTls(ANY_PORT, new Scripted().handler(ACCESS), certificate, key, null);
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
    }

    private String renewedCertificate() throws GeneralSecurityException {
        return pem("CERTIFICATE", renewed.getCertificate("client").getEncoded());
    }

    private String renewedKey() throws GeneralSecurityException {
        return pem(
                "PRIVATE KEY",
                renewed.getKey("client", TestCertificates.PASSWORD.toCharArray())
                        .getEncoded());
    }

    /** Uses a new client each time, because a resumed session shows no certificate. */
    private String shownBy(TxnServer server) {
        try (SSLSocket socket = (SSLSocket) PemTls.context(files.ca(), null, null, "the test")
                .getSocketFactory()
                .createSocket("127.0.0.1", server.port())) {
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void newConnectionsGetTheRenewedCertificate_onceItsKeyIsThereToo() throws Exception {
        try (TxnServer server = start()) {
            Files.writeString(certificate, renewedCertificate());
            Thread.sleep(1100); // the files are read at most once a second
            assertThat(shownBy(server)).isEqualTo("CN=server");

            Files.writeString(key, renewedKey());
            Patiently.await("the renewal", MAX_WAIT, () -> shownBy(server).equals("CN=client"));
        }
    }

    @Test
    void oneFileWithKeyAndCertificate_isRenewedAfterItWasMissing() throws Exception {
        Files.writeString(key, Files.readString(key) + Files.readString(certificate));
        certificate = key;
        try (TxnServer server = start()) {
            Files.delete(key);
            Thread.sleep(1100);
            assertThat(shownBy(server)).isEqualTo("CN=server");

            Files.writeString(key, renewedCertificate() + renewedKey());
            Patiently.await("the renewal", MAX_WAIT, () -> shownBy(server).equals("CN=client"));
        }
    }

    @Test
    void keyOfAnotherCertificate_stopsTheStart() throws Exception {
        Files.writeString(key, renewedKey());
        assertStartIsRefused(key + " does not belong to the certificate in " + certificate);

        Files.writeString(
                key,
                pem(
                        "PRIVATE KEY",
                        KeyPairGenerator.getInstance("Ed25519")
                                .generateKeyPair()
                                .getPrivate()
                                .getEncoded()));
        assertStartIsRefused(key + " has no valid EC key");
    }

    private void assertStartIsRefused(String message) {
        assertThatThrownBy(() -> start().close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }
}
