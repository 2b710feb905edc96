package io.coordkit.txn.saga.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaState;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.saga.crash.Transfer.Ending;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the coordinator, the participant and both at every point of a saga, forwards and backwards. A run without a
 * crash finds the points. By default, both are killed once, for one shape of sagas.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("extended")
class SagaCrashMatrixTest {
    static final Duration MAX_WAIT = Duration.ofMinutes(3);

    /** Each kind of step is compensated, is the pivot, and only goes forward, as far as it may. */
    private static final List<String> SHAPES = TestSize.everyNth(3, 0, List.of("LROL", "OLRR", "RCLO"));

    private enum Victim {
        BOTH,
        COORDINATOR,
        PARTICIPANT
    }

    @Test
    void eachSaga_endsAllDoneOrAllCompensated_onPostgreSql(@TempDir Path folder) throws Exception {
        run("PostgreSQL", Servers.shared().postgreSql()::createDatabase, folder);
    }

    @Test
    @Tag("soak")
    void eachSaga_endsAllDoneOrAllCompensated_onMariaDb(@TempDir Path folder) throws Exception {
        run("MariaDB", Servers.shared().mariaDb()::createDatabase, folder);
    }

    @Test
    @Tag("soak")
    void eachSaga_endsAllDoneOrAllCompensated_onMySql(@TempDir Path folder) throws Exception {
        run("MySQL", Servers.shared().mySql()::createDatabase, folder);
    }

    private static void run(String database, UnaryOperator<String> create, Path folder) throws Exception {
        try (Books own = new Books(create.apply("crash_sagas"));
                Books remote = new Books(create.apply("crash_participant"));
                OutsideBank outside = new OutsideBank()) {
            List<Transfer> samples = SHAPES.stream()
                    .flatMap(shape -> Stream.of(Ending.DONE, Ending.REFUSED)
                            .map(ending -> new Transfer("sample", shape, ending, "forget")))
                    .toList();
            List<Transfer> points;
            try (Round round = new Round(folder, own, remote, outside.uri(), samples)) {
                points = round.findPoints();
            }
            for (String shape : SHAPES) {
                for (Victim victim : TestSize.everyNth(3, 0, List.of(Victim.values()))) {
                    List<Transfer> sagas = sagas(points, shape, victim);
                    Round round = new Round(folder, own, remote, outside.uri(), sagas);
                    try (round) {
                        switch (victim) {
                            case BOTH -> round.killBoth();
                            case COORDINATOR -> round.killCoordinator();
                            case PARTICIPANT -> round.killParticipant();
                        }
                    }
                    check(sagas, round.cancelled, own, remote, outside);
                    System.out.println(database + ", " + shape + ", killed " + victim + ": " + sagas.size()
                            + " sagas at their points, " + round.cancelled.size() + " of them cancelled");
                }
            }
        }
    }

    private static List<Transfer> sagas(List<Transfer> points, String shape, Victim victim) {
        List<Transfer> sagas = new ArrayList<>();
        for (Transfer found : points) {
            String point = found.point();
            if (found.shape().equals(shape) && (TestSize.isFull() || !point.matches(".*commit[2-9].*"))) {
                sagas.add(new Transfer(victim.name().substring(0, 4), shape, found.ending(), point));
                if (victim != Victim.PARTICIPANT && found.ending() == Ending.DONE && !point.contains("forget")) {
                    sagas.add(new Transfer(victim.name().substring(0, 4), shape, Ending.CANCELLED, point));
                }
            }
        }
        // The search for points must not miss a call or its commit.
        for (String call : List.of("act0", "act1", "act2", "act3", "undo1", "undo0")) {
            boolean isRemote = shape.charAt(call.charAt(call.length() - 1) - '0') == 'R';
            for (String process : isRemote ? List.of("coordinator.", "participant.") : List.of("coordinator.")) {
                assertThat(sagas)
                        .extracting(Transfer::point)
                        .contains(process + call + ".before", process + call + ".commit1.after");
            }
        }
        return sagas;
    }

    private static void check(
            List<Transfer> sagas, List<Transfer> cancelled, Books own, Books remote, OutsideBank outside) {
        List<Books.Entry> entries = Stream.of(own.entries(), remote.entries(), outside.entries())
                .flatMap(List::stream)
                .toList();
        SoftAssertions softly = new SoftAssertions();
        try (SagaAdmin admin = Patiently.open(SqlSagas.builder(own.source())::openAdmin)) {
            for (Transfer saga : sagas) {
                boolean isDone = saga.ending() != Ending.REFUSED && !cancelled.contains(saga);
                List<Books.Entry> found = entries.stream()
                        .filter(entry -> entry.saga().equals(saga.id()))
                        .toList();
                softly.assertThat(admin.show(saga.id()).orElseThrow().state())
                        .as(saga.id())
                        .isEqualTo(isDone ? SagaState.COMPLETED : SagaState.COMPENSATED);
                softly.assertThat(found)
                        .as(saga.id())
                        .containsExactlyInAnyOrderElementsOf(expected(saga, isDone, found));
            }
        }
        softly.assertThat(entries.stream().mapToInt(Books.Entry::amount).sum())
                .as("the change of the bank's sum")
                .isZero();
        softly.assertThat(remote.texts("SELECT saga_id FROM coordkit_saga_guard WHERE ended_ms IS NULL"))
                .as("sagas whose guard rows stay for ever")
                .isEmpty();
        softly.assertAll();
    }

    /** Each step once. Or the steps before the pivot, as far as the saga came, each once with its compensation. */
    private static List<Books.Entry> expected(Transfer saga, boolean isDone, List<Books.Entry> found) {
        int reached = saga.ending() == Ending.REFUSED ? 2 : Math.min(2, found.size() / 2);
        return IntStream.range(0, isDone ? 4 : reached)
                .boxed()
                .flatMap(step -> (isDone ? Stream.of(1) : Stream.of(1, -1))
                        .map(sign -> new Books.Entry(saga.id(), step, sign * Transfer.AMOUNTS.get(step))))
                .toList();
    }
}
