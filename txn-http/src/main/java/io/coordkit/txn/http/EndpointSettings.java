package io.coordkit.txn.http;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.config.internal.TlsKeys;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads the settings that {@link HttpEndpoints} lists. */
final class EndpointSettings {
    private EndpointSettings() {}

    static HttpAccess access(Settings settings) {
        try {
            return TccSetting.SECRET.find(settings).map(HttpAccess::secret).orElseGet(HttpAccess::open);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(settings.fullKey(String.valueOf(e.getMessage())), e);
        }
    }

    /** Reads the settings for TLS only if they have an effect. Otherwise, they are reported as unused. */
    static HttpClientSource clients(URI url, Settings settings, HttpAccess access, Duration timeout) {
        Optional<String> name = TccSetting.HTTP_CLIENT.find(settings);
        if (name.isEmpty()) {
            return HttpClientSource.own("https".equalsIgnoreCase(url.getScheme()) ? tls(settings) : null, timeout);
        }
        if (!(settings.client(name.get()).orElse(null) instanceof HttpClient client)) {
            throw new ConfigurationException(
                    settings.fullKey("http-client") + " must be app: and the name of a java.net.http.HttpClient");
        }
        try {
            return HttpClientSource.given(client, access);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(settings.fullKey("http-client") + ": " + e.getMessage(), e);
        }
    }

    /** Null for the JVM's defaults. */
    private static @Nullable SSLContext tls(Settings settings) {
        Path ca = file(settings, TccSetting.CA);
        Path certificate = file(settings, TccSetting.CERTIFICATE);
        Path key = file(settings, TccSetting.KEY);
        if ((certificate == null) != (key == null)) {
            throw new ConfigurationException(settings.fullKey("certificate") + " and " + settings.fullKey("key")
                    + " need each other: set both or none");
        }
        return ca == null && key == null
                ? null
                : PemTls.context(ca, certificate, key, TlsKeys.filesOfEndpoint(settings));
    }

    private static @Nullable Path file(Settings settings, Setting<String> setting) {
        Optional<String> name = setting.find(settings);
        if (name.filter(text -> text.contains("-----BEGIN")).isPresent()) { // a message about the file would show it
            throw new ConfigurationException(setting.key(settings) + " must be the name of a file, not its content");
        }
        return name.map(Path::of).orElse(null);
    }
}
