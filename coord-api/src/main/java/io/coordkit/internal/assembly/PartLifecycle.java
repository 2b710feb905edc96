package io.coordkit.internal.assembly;

import io.coordkit.id.IdGenerator;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.Sagas;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What one kind of component does during the startup of a {@code Coordkit} instance. The components do not implement
 * these methods themselves, because a provider from outside Coordkit knows only their public interfaces.
 */
interface PartLifecycle<T> {
    /**
     * Runs after the component has opened, and before any work begins.
     *
     * @param started completes when all components have passed this step
     */
    default void finishStart(T part, ServiceDescription service, CompletionStage<?> started) {}

    /** Runs when the whole instance has started. */
    default void beginWork(T part) {}

    static <T> PartLifecycle<T> none() {
        return new PartLifecycle<>() {};
    }

    private static void holdWork(Object part, CompletionStage<?> started) {
        WorkGate.of(List.of(part)).forEach(gate -> gate.opensWith(started));
    }

    enum OfIds implements PartLifecycle<IdGenerator> {
        INSTANCE;

        @Override
        public void finishStart(IdGenerator ids, ServiceDescription service, CompletionStage<?> started) {
            ids.awaitReady();
        }
    }

    enum OfOutbox implements PartLifecycle<Outbox> {
        INSTANCE;

        @Override
        public void finishStart(Outbox outbox, ServiceDescription service, CompletionStage<?> started) {
            holdWork(outbox, started);
            service.destinations.forEach(outbox::deliverTo);
        }

        @Override
        public void beginWork(Outbox outbox) {
            outbox.wake();
        }
    }

    enum OfSagas implements PartLifecycle<Sagas> {
        INSTANCE;

        @Override
        public void finishStart(Sagas sagas, ServiceDescription service, CompletionStage<?> started) {
            holdWork(sagas, started);
            sagas.register(service.sagas.toArray(Saga<?>[]::new));
        }

        @Override
        public void beginWork(Sagas sagas) {
            sagas.register();
        }
    }
}
