package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.observe.CoordObserver;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The bridge to a provider from outside Coordkit. It knows only the public interface, which opens in one step. */
record OneStepProvider(BiFunction<Settings, CoordObserver, AutoCloseable> open) implements PartProvider<AutoCloseable> {
    @Override
    public Supplier<AutoCloseable> prepare(Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        Settings asText = withDeclaredPeers(settings);
        return () -> {
            AutoCloseable part = open.apply(asText, observer);
            opened.push(() -> PartOpener.close(part));
            asText.refuseUnread();
            return part;
        };
    }

    /** Such a provider finds participants and destinations only in its settings. */
    private static Settings withDeclaredPeers(Settings settings) {
        PartContext context = settings.context();
        ServiceDescription service = context.service();
        Map<String, Peer> peers =
                Peer.declared(context, new PartSettings(service).all().below(context.part() + ".endpoints"));
        if (peers.isEmpty()) {
            return settings;
        }
        ServiceBuilder texts = service.onlySettings();

        peers.forEach((name, peer) -> {
            String client = "participant-" + texts.clients.size(); // a participant's name may contain any character
            Optional.ofNullable(peer.client()).ifPresent(endpoint -> texts.clients.put(client, endpoint));
            texts.values.put(Peer.key(context.part(), name), peer.client() == null ? peer.url() : "app:" + client);
        });
        Map<String, String> home =
                settings.text("home").map(name -> Map.of("home", name)).orElse(Map.of());
        return new PartSettings(texts.build())
                .of(context.part())
                .withDefaults(home)
                .withContext(context);
    }
}
