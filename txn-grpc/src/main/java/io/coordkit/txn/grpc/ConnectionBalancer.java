package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.grpc.BalancedConnection.State;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads a channel's calls over the instances of a service. gRPC's {@code round_robin} is not enough: it opens one
 * connection per address, looks up the name only after a failure, and would separate a branch's calls.
 *
 * <ul>
 *   <li>There are at least 12 connections, equally many to each address. So a layer-4 balancer behind an address has
 *       something to spread.
 *   <li>After 15 s, a connection is replaced, so that such a balancer can choose a new instance. The old connection
 *       stays until its {@linkplain ConnectionChoice pinned branches} and running calls have ended.
 *   <li>The name is looked up every second, usually in the JVM's DNS cache.
 *   <li>If a call times out on a quiet connection, all quiet connections are {@linkplain ConnectionProbe probed},
 *       because several may lead to the same instance. Those that stay silent are replaced.
 *   <li>A connection is also replaced if its instance answers that it is shutting down.
 * </ul>
 *
 * <p>Only calls drive this work, so an idle channel needs no timer and no thread. All methods run in the channel's
 * synchronization context, except those of the picker and the observer.
 */
final class ConnectionBalancer extends LoadBalancer implements BalancedConnection.Observer {
    /** Round robin divides this number evenly among 2, 3, 4 or 6 instances. */
    static final int CONNECTIONS = 12;

    private static final Logger log = LoggerFactory.getLogger(ConnectionBalancer.class);

    private final Helper helper;
    private final ConnectionProbe probe;
    private final LongSupplier ticker;
    private final Throttle refreshes;
    private final ConnectionChoice choice;

    /** The connections that are neither old nor to a removed address. */
    private final List<BalancedConnection> current = new ArrayList<>();

    private final List<BalancedConnection> retired = new ArrayList<>();
    private Set<EquivalentAddressGroup> addresses = Set.of();
    private Status lastFailure = Status.UNAVAILABLE;
    private @Nullable NameResolver lookup;
    private boolean closed;

    ConnectionBalancer(Helper helper, ConnectionProbe probe, LongSupplier ticker) {
        this.helper = helper;
        this.probe = probe;
        this.ticker = ticker;
        this.refreshes = new Throttle(Duration.ofSeconds(1), ticker);
        this.choice = new ConnectionChoice(ticker);
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        addresses = Set.copyOf(resolved.getAddresses());
        update();
        return Status.OK;
    }

    /** The known addresses stay in use. */
    @Override
    public void handleNameResolutionError(Status failure) {
        lastFailure = failure;
        update();
    }

    @Override
    public void shutdown() {
        closed = true;
        endLookup();
        current.forEach(BalancedConnection::close);
        retired.forEach(BalancedConnection::close);
    }

    private void later(Runnable task) {
        helper.getSynchronizationContext().execute(() -> {
            if (!closed) {
                task.run();
            }
        });
    }

    /** Closes the retired connections that no branch needs, retires the old ones, and looks up the name. */
    private void refresh() {
        if (!ready(current).isEmpty()) {
            Set<BalancedConnection> pinned = choice.pinned();
            retired.stream().filter(each -> !pinned.contains(each)).forEach(BalancedConnection::close);
        }
        update();
        if (lookup == null) {
            lookUp();
        }
    }

    /** Uses a new resolver, because the channel's own would add a cache of 30 s to the 30 s of the JVM. */
    private void lookUp() {
        NameResolver resolver = Objects.requireNonNull(helper.getNameResolverRegistry()
                .asFactory()
                .newNameResolver(URI.create(helper.getChannelTarget()), helper.getNameResolverArgs()));
        lookup = resolver;
        resolver.start(new NameResolver.Listener2() {
            @Override
            public void onResult(NameResolver.ResolutionResult result) {
                later(() -> {
                    endLookup();
                    if (result.getAddressesOrError().hasValue()) {
                        addresses = Set.copyOf(result.getAddressesOrError().getValue());
                        update();
                    }
                });
            }

            @Override
            public void onError(Status failure) {
                later(ConnectionBalancer.this::endLookup);
            }
        });
    }

    private void endLookup() {
        if (lookup != null) {
            lookup.shutdown();
            lookup = null;
        }
    }

    /** Replaces the connections that are closed or old, and tells gRPC which ones to use. */
    private void update() {
        int perAddress = (CONNECTIONS + addresses.size() - 1) / Math.max(1, addresses.size());
        for (BalancedConnection each : List.copyOf(current)) {
            if (each.state() == State.CLOSED
                    || each.isOld()
                    || !addresses.contains(each.address())
                    || countTo(each.address()) > perAddress) {
                current.remove(each);
                retired.add(each);
            }
        }
        retired.stream().filter(each -> !each.isConnected()).forEach(BalancedConnection::close);
        retired.removeIf(each -> each.state() == State.CLOSED);
        // The addresses alternate, so that the retry of a saga's step or a message reaches another one.
        for (int round = 1; round <= perAddress; round++) {
            for (EquivalentAddressGroup address : addresses) {
                if (countTo(address) < round) {
                    current.add(connect(address));
                }
            }
        }
        publish();
    }

    private long countTo(EquivalentAddressGroup address) {
        return current.stream().filter(each -> each.address().equals(address)).count();
    }

    private BalancedConnection connect(EquivalentAddressGroup address) {
        Subchannel subchannel = helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(address).build());
        BalancedConnection connection = new BalancedConnection(subchannel, address, ticker, this);
        subchannel.start(news -> changed(connection, news));
        subchannel.requestConnection();
        return connection;
    }

    private void changed(BalancedConnection connection, ConnectivityStateInfo news) {
        if (connection.state() == State.CLOSED || news.getState() == ConnectivityState.CONNECTING) {
            return;
        }
        if (news.getState() == ConnectivityState.READY) {
            connection.enter(State.READY);
        } else if (news.getState() == ConnectivityState.TRANSIENT_FAILURE) {
            lastFailure = news.getStatus();
            connection.enter(State.FAILING);
        } else {
            connection.close();
        }
        update();
    }

    @Override
    public void unavailable(BalancedConnection connection) {
        later(() -> {
            connection.close();
            update();
        });
    }

    @Override
    public void unanswered() {
        later(this::probeQuietConnections);
    }

    private void probeQuietConnections() {
        for (List<BalancedConnection> connections : List.of(current, retired)) {
            ready(connections).stream().filter(BalancedConnection::isQuiet).forEach(each -> {
                each.enter(State.PROBED);
                probe.send(each, answered -> later(() -> probed(each, answered)));
            });
        }
        publish();
    }

    private void probed(BalancedConnection connection, boolean answered) {
        if (connection.state() != State.PROBED) {
            return;
        }
        if (answered) {
            connection.enter(State.READY);
        } else {
            log.debug(
                    "A connection to {} at {} is silent, so it is replaced",
                    helper.getAuthority(),
                    connection.address());
            connection.close();
        }
        update();
    }

    /** Retired connections take new work until a replacement is ready. */
    private void publish() {
        List<BalancedConnection> ready = ready(ready(current).isEmpty() ? retired : current);
        boolean failing = current.stream().allMatch(each -> each.state() == State.FAILING);
        ConnectivityState without = failing ? ConnectivityState.TRANSIENT_FAILURE : ConnectivityState.CONNECTING;
        PickResult otherwise = failing ? PickResult.withError(lastFailure) : PickResult.withNoResult();
        helper.updateBalancingState(ready.isEmpty() ? without : ConnectivityState.READY, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                BalancedConnection probed = call.getCallOptions().getOption(ConnectionProbe.TARGET);
                if (probed != null) {
                    return probed.isConnected() ? probed.pick(status -> {}) : PickResult.withDrop(Status.UNAVAILABLE);
                }
                PickResult result = choice.pick(call, ready, otherwise);
                if (refreshes.tryPass()) {
                    later(ConnectionBalancer.this::refresh);
                }
                return result;
            }
        });
    }

    private static List<BalancedConnection> ready(List<BalancedConnection> connections) {
        return connections.stream().filter(each -> each.state() == State.READY).toList();
    }
}
