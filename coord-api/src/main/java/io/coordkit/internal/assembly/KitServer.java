package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.classpath.ServiceFiles;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.AttachedStages;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.internal.BranchEndpointProvider;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a Coordkit instance offers to other services, on the server of {@code CoordkitSetup.listen} or on the
 * application's own. The former takes its port early, and lets calls wait until the Coordkit instance has started.
 * Thread-safe.
 */
final class KitServer implements WorkGate.Owner {
    private static final Logger log = LoggerFactory.getLogger(Coordkit.class);

    private final PartSettings settings;
    private final ServiceDescription declared;
    private final CompletableFuture<?> kitStart;
    private final boolean serves;
    private final boolean isAsked;
    private final WorkGate gate = WorkGate.forStartedWork("The server of the destinations");
    private volatile TransportProvider.@Nullable Server server;
    private volatile TransportProvider.@Nullable Served forOwnServer;

    KitServer(PartSettings settings, CompletableFuture<?> kitStart) {
        this.settings = settings;
        this.declared = settings.service();
        this.kitStart = kitStart;
        boolean isReachable = declared.listening != null || declared.usesOwnServer;
        serves = !declared.served.isEmpty() || !declared.servedDestinations.isEmpty();
        if (!isReachable && serves) {
            throw new ConfigurationException(
                    "serve(...) was called, but other services cannot reach this one. Call listen(address, access),"
                            + " or useOwnServer()");
        }
        isAsked = !declared.remotes(false).isEmpty()
                || settings.isSet("tcc.participants")
                || settings.isSet("two-phase.participants");
    }

    void start(HostedParticipants participants, Map<String, InquiryEndpoint> logs) {
        if (declared.usesOwnServer) {
            forOwnServer = served(participants, logs);
        } else if (declared.listening == null) {
            OutcomeQueries.requireNone(
                    settings,
                    List.of("tcc", "two-phase"),
                    "With Coordkit.on, call listen(address, access) or useOwnServer()");
        }
        if (declared.listening != null) {
            start(declared.listening, served(participants, logs));
        }
    }

    private TransportProvider.Served served(HostedParticipants participants, Map<String, InquiryEndpoint> logs) {
        Map<String, Destination> destinations = new TreeMap<>();
        declared.servedDestinations.forEach((name, code) -> destinations.put(name, behindGate(name, code)));
        Map<String, BranchEndpoint> ofTransactions = participants.served(BranchEndpoint.class);
        ofTransactions.replaceAll(
                (name, endpoint) -> new StartingEndpoints.Branch(kitStart.thenApply(done -> endpoint)));
        Map<String, SagaEndpoint> ofSagas = participants.served(SagaEndpoint.class);
        ofSagas.replaceAll((name, endpoint) -> new StartingEndpoints.OfSaga(kitStart.thenApply(done -> endpoint)));
        return new TransportProvider.Served(ofTransactions, ofSagas, destinations, logs);
    }

    private void start(TransportProvider.Listening listening, TransportProvider.Served served) {
        try {
            TransportProvider.Server started = listen(listening, served);
            server = started;
            log.info(
                    "Listening on port {} for the participants {}, the destinations {} and questions to the logs {}",
                    started.port(),
                    declared.served,
                    served.destinations().keySet(),
                    served.logs().keySet());
        } catch (IOException e) {
            throw new ConfigurationException(
                    "Cannot listen on " + listening.address() + ": " + e.getMessage()
                            + ". Check that the address belongs to this machine, and that no other program uses the port",
                    e);
        }
    }

    private static TransportProvider.Server listen(
            TransportProvider.Listening listening, TransportProvider.Served served) throws IOException {
        for (BranchEndpointProvider provider : ServiceLoader.load(BranchEndpointProvider.class)) {
            Optional<TransportProvider.Server> started = provider instanceof TransportProvider transport
                    ? transport.listen(listening, served)
                    : Optional.empty();
            if (started.isPresent()) {
                return started.get();
            }
        }
        throw ServiceFiles.notFound(
                BranchEndpointProvider.class, "listen(...) needs an HttpAccess of txn-http, or an Access of txn-grpc");
    }

    /**
     * So the Coordkit instance's close waits for a running delivery before it closes the components that the delivery
     * uses.
     */
    private Destination behindGate(String name, Destination code) {
        ApplicationFramework.onClassPath().requireSynchronous("Destination '" + name + "'", code, Destination.class);
        HookRunner hook = declared.hookOn(Objects.requireNonNull(declared.database));
        return message -> enter(message).run(() -> {
            kitStart.get();
            hook.run(message, () -> {
                AttachedStages.deliver(code, message);
                return true;
            });
            WorkGate.requireNotExpired();
            return message;
        });
    }

    private WorkGate.Pass enter(Message message) {
        return gate.tryEnter().orElseThrow(() -> new ClosingException(message, "destination", null));
    }

    Optional<TransportProvider.Served> forOwnServer() {
        return Optional.ofNullable(forOwnServer);
    }

    OptionalInt port() {
        TransportProvider.Server started = server;
        return started == null ? OptionalInt.empty() : OptionalInt.of(started.port());
    }

    @Override
    public WorkGate gate() {
        return gate;
    }

    /**
     * Sends the callers to other instances. A Coordkit instance that only answers outcome queries does so until its
     * close.
     */
    void drain() {
        TransportProvider.Server started = server;
        if (started != null && serves) {
            started.drain().begin(isAsked);
        }
    }

    void close() {
        Optional.ofNullable(server).ifPresent(TransportProvider.Server::close);
    }
}
