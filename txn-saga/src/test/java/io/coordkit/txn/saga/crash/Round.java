package io.coordkit.txn.saga.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs some sagas to their ends. Each victim is a process of its own. A survivor and the successor of a victim run in
 * this process, because the start of a JVM takes longer than all sagas.
 */
final class Round implements AutoCloseable {
    private final Path folder;
    private final Books own;
    private final Books remote;
    private final List<Transfer> sagas;
    private final String[] ofParticipant;
    private final String[] ofCoordinator;
    private final Deque<Runnable> closings = new ArrayDeque<>();

    /** The sagas whose cancellation was accepted. */
    final List<Transfer> cancelled = new ArrayList<>();

    Round(Path folder, Books own, Books remote, URI outside, List<Transfer> sagas) {
        this.folder = folder;
        this.own = own;
        this.remote = remote;
        this.sagas = sagas;
        String port = Integer.toString(FreePort.find());
        ofParticipant = new String[] {folder.toString(), remote.url(), port};
        ofCoordinator = Stream.concat(
                        Stream.of(folder.toString(), own.url(), "http://127.0.0.1:" + port, outside.toString()),
                        sagas.stream().map(Transfer::id))
                .toArray(String[]::new);
    }

    /** Runs the sagas without a crash, and returns a saga for each point that they have passed. */
    List<Transfer> findPoints() throws IOException {
        Participant participant = participant();
        Coordinator coordinator = coordinator();
        List<Transfer> found = new ArrayList<>();
        coordinator.startAll();
        for (Transfer saga : sagas) {
            Patiently.await(
                    "the end of " + saga.id(),
                    SagaCrashMatrixTest.MAX_WAIT,
                    () -> coordinator.points.passedBy(saga).contains("coordinator.forget.commit1.after"));
            Stream.concat(coordinator.points.passedBy(saga).stream(), participant.points.passedBy(saga).stream())
                    .distinct()
                    .forEach(point -> found.add(new Transfer(saga.round(), saga.shape(), saga.ending(), point)));
        }
        return found;
    }

    void killCoordinator() throws IOException {
        Participant survivor = participant();
        kill(child(Coordinator.class, ofCoordinator));
        succeedCoordinator();
        // These calls of the dead coordinator continue only after the end of their sagas.
        awaitEnd(saga -> saga.point().matches("participant\\.(act|undo)\\d\\.(before|after)"));
        survivor.points.release();
        awaitForgotten();
    }

    void killParticipant() throws IOException {
        ChildJvm victim = child(Participant.class, ofParticipant);
        Coordinator survivor = coordinator();
        survivor.startAll();
        kill(victim);
        survivor.points.release();
        participant();
        awaitForgotten();
    }

    void killBoth() throws IOException {
        kill(child(Participant.class, ofParticipant), child(Coordinator.class, ofCoordinator));
        participant();
        succeedCoordinator();
        awaitForgotten();
    }

    private void kill(ChildJvm... victims) {
        awaitAll("reach their points", saga -> Points.isReached(folder, saga));
        assertThat(victims).allMatch(ChildJvm::isAlive);
        Stream.of(victims).forEach(ChildJvm::kill9);
        assertThat(remote.texts("SELECT saga_id FROM coordkit_saga_guard WHERE ended_ms IS NOT NULL"))
                .as("sagas whose guard rows may be deleted")
                .doesNotContainAnyElementsOf(own.texts("SELECT id FROM coordkit_saga WHERE state < 3"));
    }

    /** Only a start that was not committed is retried. Any other saga must be found by the successor. */
    private void succeedCoordinator() {
        try (SagaAdmin admin = Patiently.open(SqlSagas.builder(own.source())::openAdmin)) {
            for (Transfer saga : sagas) {
                if (saga.ending() == Transfer.Ending.CANCELLED) {
                    admin.show(saga.id()).filter(SagaDetails::isCancellable).ifPresent(open -> {
                        assertThat(admin.cancel(open.id(), open.revision(), "operator", "a test"))
                                .isTrue();
                        cancelled.add(saga);
                    });
                }
            }
        }
        Coordinator successor = coordinator();
        sagas.stream()
                .filter(saga -> saga.point().equals("coordinator.start.commit1.before"))
                .forEach(saga -> assertThat(successor.start(saga).isNew()).isTrue());
    }

    private void awaitEnd(Predicate<Transfer> which) {
        List<String> ids = sagas.stream().filter(which).map(Transfer::id).toList();
        awaitStored("end", ids, "state >= 3");
    }

    private void awaitForgotten() {
        awaitStored("are forgotten", sagas.stream().map(Transfer::id).toList(), "queue = 'z'");
    }

    private void awaitStored(String what, List<String> ids, String condition) {
        List<String> open = new ArrayList<>(ids);
        await(what, open, () -> open.removeAll(own.texts("SELECT id FROM coordkit_saga WHERE " + condition)));
    }

    private void awaitAll(String what, Predicate<Transfer> condition) {
        List<Transfer> open = new ArrayList<>(sagas);
        await(what, open, () -> open.removeIf(condition));
    }

    private static void await(String what, List<?> open, Runnable update) {
        try {
            Patiently.await("all sagas " + what, SagaCrashMatrixTest.MAX_WAIT, () -> {
                update.run();
                return open.isEmpty();
            });
        } finally {
            open.forEach(saga -> System.out.println("Still waiting for " + saga));
        }
    }

    private ChildJvm child(Class<?> main, String[] arguments) {
        ChildJvm child = ChildJvm.start(main, folder.resolve(main.getSimpleName() + ".out"), arguments);
        closings.push(child::close);
        return child;
    }

    private Participant participant() throws IOException {
        Participant participant = new Participant(ofParticipant);
        closings.push(participant::close);
        return participant;
    }

    private Coordinator coordinator() {
        Coordinator coordinator = new Coordinator(ofCoordinator);
        closings.push(coordinator::close);
        return coordinator;
    }

    @Override
    public void close() {
        closings.forEach(Runnable::run);
    }
}
