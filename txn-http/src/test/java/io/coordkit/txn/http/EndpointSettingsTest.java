package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.ANY_PORT;
import static io.coordkit.txn.http.Calls.DONE;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.SECRET;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.serve;
import static io.coordkit.txn.http.Calls.settings;
import static io.coordkit.txn.http.Calls.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.txn.spi.BranchEndpoint;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointSettingsTest {
    private static final URI HTTPS = URI.create("https://127.0.0.1/coordkit");

    private static void assertRefused(URI url, Settings settings, String explanation) {
        assertThatThrownBy(() -> HttpEndpoints.inquiries(url, settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(explanation)
                .hasMessageNotContaining("hidden");
    }

    @Test
    void aMalformedUrl_isRefusedWithoutBeingShown() {
        Map.of(
                        "http://user:hidden@127.0.0.1/", "without user info",
                        "http://127.0.0.1/?token=hidden", "without user info",
                        "http://127.0.0.1/#hidden", "without user info",
                        "http://user:hidden@my_host/", "underscores",
                        "http://127.0.0.1:70000/", "no valid host and port",
                        "http:hidden", "no valid host",
                        "ftp://127.0.0.1/hidden", "another scheme")
                .forEach((url, explanation) -> assertRefused(URI.create(url), Settings.NONE, explanation));
    }

    @Test
    void aMalformedSetting_isNamed(@TempDir Path directory) throws IOException {
        Path text = Files.writeString(directory.resolve("text.pem"), "hidden");
        assertRefused(HTTPS, settings(Map.of("secret", "hidden")), "coordkit.tcc.endpoints.secret must be 16");
        assertRefused(HTTPS, settings(Map.of("key", "key.pem")), "need each other");
        assertRefused(HTTPS, settings(Map.of("key", "-----BEGIN hidden")), "must be the name of a file");
        assertRefused(HTTPS, settings(Map.of("ca", directory.resolve("none.pem").toString())), "none.pem");
        assertRefused(HTTPS, settings(Map.of("ca", text.toString())), "has no certificate");
        assertRefused(HTTPS, settings(Map.of("http-client", "mine")), "http-client must be app:");
        assertThat(ACCESS.orSecret(SECRET)).hasToString("HttpAccess[2 secrets]");
    }

    @Test
    void settingsForTls_areReportedIfTheUrlHasNone() {
        Settings settings = settings(Map.of("ca", "ca.pem"));
        HttpEndpoints.inquiries(url(80), settings).close();
        assertThatThrownBy(settings::refuseUnread).hasMessageContaining("coordkit.tcc.endpoints.ca");
    }

    private static Settings with(HttpClient.Builder client) {
        return settings(Map.of("secret", SECRET, "http-client", "app:mine"))
                .withClients(Map.of("mine", client.build()));
    }

    @Test
    void aClientThatCouldLoseOrLeakTheSecret_isRefused() {
        assertRefused(HTTPS, with(HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL)), "redirects");
        assertRefused(HTTPS, with(HttpClient.newBuilder().authenticator(new Authenticator() {})), "Authenticator");
        assertThatThrownBy(() -> new HttpEndpointProvider().using(HttpClient.newHttpClient(), Settings.NONE, MAX_WAIT))
                .hasMessageContaining("has no address");
    }

    @Test
    void theApplicationsClient_isUsed_andStaysOpen() throws Exception {
        try (TxnServer proxy = serve(new Scripted().handler(ACCESS))) {
            Settings settings = with(HttpClient.newBuilder()
                    .proxy(ProxySelector.of(new InetSocketAddress(ANY_PORT.getAddress(), proxy.port()))));
            // Only the client's proxy leads to a server that answers.
            try (RawServer closing = new RawServer((request, connection) -> connection.close())) {
                for (int i = 0; i < 2; i++) {
                    try (BranchEndpoint client = new HttpEndpointProvider().open(closing.url(), settings, MAX_WAIT)) {
                        assertThat(get(client.call(TRY))).isEqualTo(DONE);
                        assertThat(client.mayBlock()).isFalse();
                    }
                }
            }
        }
    }
}
