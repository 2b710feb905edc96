package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreUri;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A participant or a destination that a component calls. The code has declared it, or a setting names it.
 *
 * @param client an endpoint in this process, or a client of the application. Null if the URL applies
 * @param settings those of the endpoint, such as its secret
 */
public record Peer(String name, String url, @Nullable Object client, Settings settings) {
    /** Passes each participant or destination of a component to code that opens its endpoint. */
    public static void forEach(Settings part, PartContext context, String kind, Consumer<Peer> open) {
        Settings addresses = part.below(kind);
        Settings endpoints = part.below("endpoints");
        Map<String, Peer> peers = declared(context, endpoints);
        for (String name : addresses.keys()) {
            String url = address(addresses, name);
            peers.putIfAbsent(
                    name,
                    new Peer(
                            name,
                            url,
                            Setting.naming(addresses, name, () -> addresses.client(url))
                                    .orElse(null),
                            endpoints));
        }
        // A peer from the code has no key that a refusal could name.
        peers.forEach((name, peer) -> {
            if (addresses.keys().contains(name)) {
                Setting.naming(part, kind + "." + name, () -> {
                    open.accept(peer);
                    return peer;
                });
            } else {
                open.accept(peer);
            }
        });
        addresses.refuseUnread();
        endpoints.refuseUnread();
    }

    /** A name may have dots. But a key such as {@code stock.url} or {@code stock.secret} is a mistake, and names no peer. */
    private static String address(Settings addresses, String name) {
        String value = addresses.requireText(name);
        if (name.contains(".")
                && (name.matches(".*\\.ur[il]") || !value.matches("(?s)(app:|kafka:|grpcs?:|[\\w+.-]+:/).*"))) {
            throw new ConfigurationException("Unknown setting " + addresses.fullKey(name) + ". The form is "
                    + addresses.fullKey("<name>") + "=scheme://host:port, and the name does not end in .url or .uri");
        }
        return value;
    }

    /** Returns those that the code has declared, by name. */
    private static Map<String, Peer> declared(PartContext context, Settings endpoints) {
        ServiceDescription service = context.service();
        String part = context.part();
        if (part.equals("two-phase")) {
            return ofTwoPhase(context, endpoints);
        }
        Map<String, Peer> peers = switch (part) {
            case "outbox" -> declared(context, Destination.class, service.remoteDestinations, endpoints);
            case "sagas" -> declared(context, SagaEndpoint.class, service.remotes(true), endpoints);
            case "tcc" -> declared(context, BranchEndpoint.class, service.remotes(false), endpoints);
            default -> new TreeMap<>();
        };
        peers.keySet().forEach(name -> new PartSettings(service).refuseIfSet(key(part, name)));
        return peers;
    }

    /** Returns the setting that would have the address, without {@code coordkit.}. */
    private static String key(String part, String name) {
        return part + (part.equals("outbox") ? ".destinations." : ".participants.") + name;
    }

    /** Two-phase commit has the declared participants of TCC too, unless it uses their names for something else. */
    private static Map<String, Peer> ofTwoPhase(PartContext context, Settings endpoints) {
        ServiceDescription service = context.service();
        Settings all = new PartSettings(service).all();
        Set<String> set = all.below("two-phase.participants").keys();
        Settings ofDeclared = set.isEmpty() && !endpoints.names().isEmpty() ? endpoints : all.below("tcc.endpoints");
        Map<String, Peer> peers = declared(context, BranchEndpoint.class, service.remotes(false), ofDeclared);
        peers.keySet().removeAll(set);
        peers.keySet().removeAll(all.below("two-phase.databases").names());
        peers.keySet().removeAll(service.xaDatabases.keySet());
        return peers;
    }

    private static Map<String, Peer> declared(
            PartContext context, Class<?> local, Map<String, ServiceDescription.Remote> remotes, Settings endpoints) {
        Map<String, Peer> peers = new TreeMap<>();
        context.runtime().endpoints.forEach((name, endpoint) -> {
            if (local.isInstance(endpoint)) {
                peers.put(name, new Peer(name, "", endpoint, endpoints));
            }
        });
        remotes.forEach((name, remote) -> {
            if (TccSetting.SECRET.find(endpoints).isPresent()) {
                throw new ConfigurationException(endpoints.fullKey("secret") + " is set, but '" + name
                        + "' has an access of its own. Remove the setting, and give each service its access in code");
            }
            Map<String, String> secret = remote.secrets().isEmpty()
                    ? Map.of()
                    : Map.of("secret", remote.secrets().sent());
            peers.put(name, new Peer(name, remote.url(), null, endpoints.withDefaults(secret)));
        });

        return peers;
    }

    /**
     * Opens the endpoint through the module that knows the client, or the scheme of the URL.
     *
     * @param kind such as {@code participant}, for messages
     */
    public <P, T> T connect(
            String kind,
            Class<P> providers,
            Function<P, Set<String>> schemes,
            BiFunction<P, URI, T> byUri,
            BiFunction<P, Object, Optional<T>> byClient) {
        String what = kind + " '" + name + "'";
        String modules = "txn-grpc, txn-http" + (providers == DestinationProvider.class ? ", coord-kafka" : "");
        Object given = client;
        if (given != null) {
            return StoreUri.using(
                    given, what, providers, schemes, provider -> byClient.apply(provider, given), modules);
        }
        try {
            String text = new URI(url.strip()).toString();
            StoreUri<P> uri =
                    StoreUri.of("URI of " + what, text, providers, schemes, "http://stock:8080/coordkit", modules);
            return byUri.apply(uri.provider(), URI.create(uri.text()));
        } catch (URISyntaxException e) { // its message has the whole URL, which may contain a secret
            throw new ConfigurationException(
                    "The URI of " + what + " is malformed: " + e.getReason() + " at index " + e.getIndex());
        }
    }

    /**
     * Opens an endpoint that asks a transaction log for outcomes.
     *
     * @param log the settings below {@code coordkit.participants.logs.NAME}
     * @param opened gets the task that closes it
     */
    public static InquiryEndpoint log(Settings log, Deque<Runnable> opened) {
        return Setting.naming(log, ParticipantSetting.LOG_URL.name(), () -> openLog(log, opened));
    }

    private static InquiryEndpoint openLog(Settings log, Deque<Runnable> opened) {
        String key = log.fullKey("url");
        String url = ParticipantSetting.LOG_URL
                .find(log)
                .orElseThrow(() ->
                        new ConfigurationException(key + " is missing. Set it to the URL of the calling service"));
        Optional<Object> client = log.client(url);
        if (client.isPresent()) {
            Object given = client.get() instanceof TxnService coordinator ? coordinator.inquiries() : client.get();
            if (given instanceof InquiryEndpoint ofApplication) {
                return ofApplication;
            }
            throw new ConfigurationException(
                    key + " is '" + LogText.excerpt(url) + "', but there is no Tcc or InquiryEndpoint of that name");
        }
        InquiryEndpoint remote = new Peer(key, url, null, log)
                .connect(
                        "setting",
                        BranchEndpointProvider.class,
                        provider -> provider instanceof TransportProvider ? provider.schemes() : Set.of(),
                        (provider, uri) -> ((TransportProvider) provider).inquiries(uri, log),
                        (provider, none) -> Optional.empty());
        opened.push(remote::close);
        log.refuseUnread();
        return remote;
    }
}
