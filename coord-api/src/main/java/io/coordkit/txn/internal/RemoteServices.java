package io.coordkit.txn.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.internal.HiddenClients;
import io.coordkit.internal.SharedSecrets;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpointProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Optional;

/** Reads the settings by which this process reaches other services. */
public final class RemoteServices {
    /** The name of a client object of the type {@link Secrets}. */
    public static final String SECRETS = "coordkit.secrets";

    /** The secrets of single services, by the name of their participant or destination. */
    public record Secrets(Map<String, SharedSecrets> byName) {}

    private RemoteServices() {}

    /**
     * Returns the settings for the endpoint of one participant or destination, with its own secret if it has one.
     *
     * @param endpoints the settings for all endpoints of a part
     */
    public static Settings endpoint(String name, Settings endpoints) {
        SharedSecrets own = HiddenClients.find(endpoints, SECRETS, Secrets.class)
                .map(all -> all.byName().get(name))
                .orElse(null);
        if (own != null && endpoints.text("secret").isPresent()) {
            throw new ConfigurationException(endpoints.fullKey("secret") + " is set, but '" + name
                    + "' has an access of its own. Remove the setting, and give each service its access in code");
        }
        return own == null || own.isEmpty() ? endpoints : endpoints.withDefaults(Map.of("secret", own.sent()));
    }

    /**
     * Opens an endpoint that asks a transaction log for outcomes. The caller closes it.
     *
     * @param log the settings below {@code coordkit.participants.logs.NAME}
     */
    @SuppressWarnings("UnnecessaryMethodReference") // it drops the close of the application's endpoint
    public static InquiryEndpoint log(Settings log) {
        String key = log.fullKey("url");
        String url = log.text("url")
                .orElseThrow(() ->
                        new ConfigurationException(key + " is missing. Set it to the URL of the calling service"));
        Optional<Object> client = log.client(url);
        if (client.isPresent()) {
            Object given = client.get() instanceof TxnService coordinator ? coordinator.inquiries() : client.get();
            if (given instanceof InquiryEndpoint ofApplication) {
                return ofApplication::ask;
            }
            throw new ConfigurationException(
                    key + " is '" + url + "', but there is no Tcc or InquiryEndpoint of that name");
        }
        StoreUri<BranchEndpointProvider> uri = StoreUri.of(
                "setting " + key,
                url,
                BranchEndpointProvider.class,
                BranchEndpointProvider::schemes,
                "http://shop:8080/coordkit",
                "txn-http, txn-grpc");
        if (!(uri.provider() instanceof TransportProvider transport)) {
            throw new ConfigurationException(key + " has a scheme by which no log can be asked. Use HTTP or gRPC");
        }
        try {
            InquiryEndpoint remote = transport.inquiries(new URI(uri.text()), log);
            refuseUnread(log, remote);
            return remote;
        } catch (URISyntaxException e) { // its message has the URL, which may contain a secret
            throw new ConfigurationException(key + " is malformed: " + e.getReason());
        }
    }

    private static void refuseUnread(Settings log, InquiryEndpoint opened) {
        try {
            log.refuseUnread();
        } catch (ConfigurationException e) {
            opened.close();
            throw e;
        }
    }
}
