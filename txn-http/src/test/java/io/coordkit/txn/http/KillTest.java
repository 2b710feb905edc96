package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.http.KillPoint.Moment;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real process gets SIGKILL while transactions with results wait at each of their points. Each is all or nothing. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("extended")
class KillTest {
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration START = Duration.ofMinutes(2);

    private final Set<String> waiting = ConcurrentHashMap.newKeySet();
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicInteger underWay = new AtomicInteger();
    private volatile Optional<URI> participants = Optional.empty();

    /** Holds the messages at their points. After the release, a held request arrives late, and a held answer is lost. */
    private void relay(String request, Socket connection) throws IOException, InterruptedException {
        underWay.incrementAndGet();
        try {
            boolean held = hold(request, Moment.NOT_DELIVERED);
            String answer = RawHttp.exchange(participants.orElseThrow(() -> new IOException("it is down")), request);
            if (held || hold(request, Moment.NOT_ANSWERED)) {
                connection.close();
            }
            RawHttp.write(connection, answer);
        } finally {
            underWay.decrementAndGet();
        }
    }

    /** Holds only the first message at each point, so that a successor can work. */
    private boolean hold(String request, Moment moment) throws InterruptedException {
        String gid = RawHttp.header(request, "coordkit-gid");
        String branch = RawHttp.header(request, "coordkit-branch");
        boolean held = KillPoint.isAt(gid, RawHttp.header(request, "coordkit-operation"), branch, moment)
                && waiting.add(gid + " " + branch);
        if (held) {
            released.await();
        }
        return held;
    }

    private void awaitAll(List<KillPoint> points, Path output) {
        Patiently.await("each transaction is at its point", START, () -> {
            String inSteps = text(output);
            return points.stream()
                    .flatMap(KillPoint::calls)
                    .allMatch(call -> waiting.contains(call) || inSteps.contains(call));
        });
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theCoordinatorIsKilled_andItsMessagesArriveAfterItsSuccessors(@TempDir Path directory) throws Exception {
        List<KillPoint> points = KillPoint.all(Moment.NOT_DELIVERED, Moment.NOT_ANSWERED);
        Path log = directory.resolve("log");
        Path output = directory.resolve("output");
        try (OrdersLog orders = new OrdersLog();
                Shop shop = new Shop(new Effects(), orders.client, call -> {});
                TxnServer server = Calls.serve(shop.handler());
                RawServer relay = new RawServer(this::relay)) {
            participants = Optional.of(Calls.url(server.port()));
            String[] arguments = Stream.concat(
                            Stream.of("coordinator", log.toString(), relay.url().toString()),
                            points.stream().map(KillPoint::gid))
                    .toArray(String[]::new);
            try (ChildJvm coordinator = ChildJvm.start(DoomedProcess.class, output, arguments)) {
                awaitAll(points, output);
                coordinator.kill9();
            }
            try (Coordkit successor = Shop.coordinator(log, relay.url(), Map.of())) {
                orders.answerFrom(successor.tcc());
                shop.awaitNoReservation();
                released.countDown();
                Patiently.await("the late messages have arrived", START, () -> underWay.get() == 0);
                assertEnded(shop, successor.tcc(), points, point -> point.operation() == Operation.CONFIRM);
            }
        }
    }

    @Test
    void theParticipantIsKilled_andItsSuccessorHasTheSameResults(@TempDir Path directory) throws Exception {
        List<KillPoint> points = KillPoint.all(Moment.values());
        String database = "jdbc:h2:" + directory.resolve("shop");
        Path output = directory.resolve("output");
        ExecutorService callers = Executors.newCachedThreadPool();
        // The log answers no outcome queries here, so the coordinator alone must end each branch.
        try (OrdersLog orders = new OrdersLog();
                RawServer relay = new RawServer(this::relay);
                Coordkit kit = Shop.coordinator(directory.resolve("log"), relay.url(), Map.of());
                ChildJvm participant = ChildJvm.start(
                        DoomedProcess.class,
                        output,
                        "participant",
                        database,
                        orders.url().toString())) {
            Pattern port = Pattern.compile("port (\\d+)\\.");
            Patiently.await(
                    "the participant has started",
                    START,
                    () -> port.matcher(text(output)).find());
            participants = Optional.of(Calls.url(Integer.parseInt(port.matcher(text(output))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1))));
            List<Future<Outcome<String>>> runs = points.stream()
                    .map(point -> callers.submit(() -> Shop.order(kit.tcc(), point.gid(), TIMEOUT)))
                    .toList();
            awaitAll(points, output);
            participants = Optional.empty(); // another process may get its port
            participant.kill9();

            try (Shop successor = new Shop(new Effects(database), orders.client, call -> {});
                    TxnServer server = Calls.serve(successor.handler())) {
                participants = Optional.of(Calls.url(server.port()));
                released.countDown();
                for (Future<Outcome<String>> run : runs) {
                    assertThat(run.get()).isNotInstanceOf(Outcome.Unknown.class);
                }
                assertEnded(successor, kit.tcc(), points, KillPoint::paid);
            }
        } finally {
            callers.shutdownNow();
        }
    }

    private static void assertEnded(Shop shop, Tcc tcc, List<KillPoint> points, Predicate<KillPoint> committed) {
        shop.awaitNoReservation();
        for (KillPoint point : points) {
            TxnState end = committed.test(point) ? TxnState.COMMITTED : TxnState.ABORTED;
            Patiently.await(
                    point.gid() + " is " + end,
                    START,
                    () -> tcc.outcome(point.gid())
                            .filter(status -> status.state() == end)
                            .isPresent());
            shop.assertAllOrNothing(point.gid(), committed.test(point));
        }
    }
}
