package io.coordkit.txn.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.BufferedInputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with calls that hang, with slow calls, and with many connections. */
@Tag("slow")
@Tag("extended")
class BusyServerTest {
    private static final BranchEndpoint QUICK = call -> CompletableFuture.completedStage(Calls.DONE);

    @Test
    void triesThatHang_leaveThreadsToOthers_andTheRestIsBusyWithoutStackTraces() throws Exception {
        CompletableFuture<BranchReply> end = new CompletableFuture<>();
        BranchEndpoint stock =
                call -> CompletableFuture.completedStage(call.operation() == Operation.TRY ? end.join() : Calls.DONE);
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(TxnHandler.class.getName());
        log.setLevel(Level.WARNING);
        log.setFilter(line -> !lines.add(line));
        try (TxnServer server =
                        Calls.serve(TxnHandler.participants(Map.of("stock", stock, "bank", QUICK), Calls.ACCESS));
                BranchEndpoint client = Calls.participant(Calls.url(server.port()))) {
            var tries = Stream.generate(() -> client.call(Calls.TRY).toCompletableFuture())
                    .limit(50)
                    .toList();
            Patiently.await(
                    "the refusals",
                    Calls.MAX_WAIT,
                    () -> tries.stream().filter(CompletableFuture::isDone).count() >= 18);

            assertThat(tries)
                    .filteredOn(CompletableFuture::isDone)
                    .allMatch(each -> Calls.failure(each) instanceof ParticipantBusyException);
            assertThat(Calls.get(client.call(Calls.call(Operation.CANCEL, "")))).isEqualTo(Calls.DONE);
            BranchCall other = new BranchCall("g", "1", "bank", Operation.TRY, 1, Calls.ORIGIN, Calls.payload(""), "");
            assertThat(Calls.get(client.call(other))).isEqualTo(Calls.DONE);
            assertThat(lines)
                    .filteredOn(line -> line.getMessage().contains("order/17"))
                    .hasSizeBetween(1, 7)
                    .allMatch(line -> line.getThrown() == null);
        } finally {
            end.complete(Calls.DONE);
            log.setFilter(null);
            log.setLevel(null);
        }
    }

    @Test
    void aCoordinatorsLongerCallTimeout_isNotCutByTheEndpoint(@TempDir Path folder) throws Exception {
        BranchEndpoint slow = call -> new CompletableFuture<BranchReply>()
                .completeOnTimeout(Calls.DONE, call.operation() == Operation.TRY ? 5_300 : 0, TimeUnit.MILLISECONDS);
        try (TxnServer server = Calls.serve(TxnHandler.participants(Map.of("stock", slow), Calls.ACCESS));
                BranchEndpoint client = HttpEndpoints.participant(Calls.url(server.port()), Calls.ACCESS);
                var log = FileTxnLog.open(folder);
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .home("orders")
                        .logTimeout(Calls.MAX_WAIT)
                        .callTimeout(Calls.MAX_WAIT)
                        .participant("stock", client)
                        .open()) {
            Outcome<String> outcome = tcc.begin("slow").timeout(Calls.MAX_WAIT).run(tx -> {
                tx.call(ParticipantType.of("stock", Codec.text()), "book");
                return "sold";
            });

            assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void moreThan200IdleConnections_stayOpen() throws Exception {
        String request = RawHttp.message("POST / HTTP/1.1\nhost: localhost", "");
        List<Socket> connections = new ArrayList<>();
        try (TxnServer server = Calls.serve(TxnHandler.of(HttpAccess.open()))) {
            for (int i = 0; i < 220; i++) {
                Socket connection = RawHttp.connect(Calls.url(server.port()));
                connections.add(connection);
                for (int use = 0; use < 2; use++) {
                    RawHttp.write(connection, request);
                    assertThat(RawHttp.read(new BufferedInputStream(connection.getInputStream())))
                            .startsWith("HTTP/1.1 400");
                }
            }
        } finally {
            for (Socket connection : connections) {
                connection.close();
            }
        }
    }
}
