package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;

/** Rejects a coordinator whose remote participants cannot ask it for outcomes. After its crash, they would wait for ever. */
public final class OutcomeQueries {
    private OutcomeQueries() {}

    /**
     * Call this for a service that has no server.
     *
     * @param parts {@code tcc}, {@code two-phase} or both
     * @param remedy how this kind of application gets a server
     */
    public static void requireNone(PartSettings settings, List<String> parts, String remedy) {
        Settings all = settings.all();
        Set<String> remote = new TreeSet<>(settings.service().remotes(false).keySet());
        for (String part : parts) {
            Settings addresses = all.below(part + ".participants");
            addresses.keys().stream().filter(name -> isRemote(addresses, name)).forEach(remote::add);
        }
        if (!remote.isEmpty() && CommonSetting.REQUIRE_SERVER.find(all).orElse(true)) {
            throw new ConfigurationException("The remote participants " + remote + " cannot ask this service for"
                    + " outcomes, so their reservations would stay after its crash. " + remedy
                    + ". If they use asksNobody(), or another server of yours answers with inquiries(), set "
                    + CommonSetting.TABLE.key(CommonSetting.REQUIRE_SERVER) + "=false");
        }
    }

    /** An endpoint that the application has written counts as local, because nothing tells where it leads. */
    private static boolean isRemote(Settings addresses, String name) {
        String address = addresses.requireText(name).strip();
        return addresses
                .client(address)
                .map(client -> !(client instanceof BranchEndpoint) || isOfTransport(client))
                .orElseGet(() -> address.matches("(?is)(http|grpc)s?:.*"));
    }

    private static boolean isOfTransport(Object endpoint) {
        return ServiceLoader.load(BranchEndpointProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .anyMatch(provider -> provider instanceof TransportProvider
                        && provider.getClass()
                                .getPackageName()
                                .equals(endpoint.getClass().getPackageName()));
    }
}
