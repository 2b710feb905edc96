package io.coordkit.internal.assembly;

import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The order in which a {@code Coordkit} instance closes. It first tells callers to reconnect. Then it ends the work that
 * Coordkit has started, while that work can still use every component. The service's own participants of transactions stay
 * open until their coordinator has closed, so that a decided transaction is still confirmed. All steps share one
 * {@link CloseDeadline}. Thread-safe.
 */
final class KitShutdown {
    private final KitServer server;
    private final HostedParticipants participants;
    private final PartSlots parts;
    private final KitRuntime runtime;
    private final CloseDeadline deadline;

    KitShutdown(
            KitServer server, HostedParticipants participants, PartSlots parts, KitRuntime runtime, Threads threads) {
        this.server = server;
        this.participants = participants;
        this.parts = parts;
        this.runtime = runtime;
        this.deadline = new CloseDeadline(threads);
    }

    /**
     * Call it only once.
     *
     * @param releaseReserved returns the reserved connections to the application's pool
     */
    void run(Runnable releaseReserved) {
        List<Object> working = working();
        deadline.close("callers", server::drain);
        deadline.close("work", () -> WorkGate.close(WorkGate.of(working), WorkGate.GRACE));
        deadline.close("server", server::close);
        parts.close(List.of(PartKey.TWO_PHASE, PartKey.TCC), deadline);
        deadline.close("participants", participants::close);
        parts.openNoMore(); // until here, a step may have opened any component, also a coordinator
        parts.close(List.of(PartKey.TWO_PHASE, PartKey.TCC, PartKey.SAGAS, PartKey.OUTBOX), deadline);
        parts.close(parts.keys(), deadline);
        deadline.close("connections", () -> {
            parts.closePrepared();
            releaseReserved.run();
        });
    }

    /** Returns all that may run the application's code, except for the participants that the coordinators still need. */
    private List<Object> working() {
        List<Object> working = new ArrayList<>(participants.all());
        working.removeIf(each -> each instanceof BranchEndpoint own && runtime.endpoints.containsValue(own));
        parts.keys().stream().map(parts::find).filter(Objects::nonNull).forEach(working::add);
        working.add(server);
        return working;
    }
}
