package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchEndpoint;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What counts as an answer to a saga or a message, and what counts as their request. */
class SagasAndMessagesTest {
    private static final SagaCall CALL = SagaCall.of("r1", "ship", "order/17", "checkout", "stock", Instant.EPOCH);
    private static final Message MESSAGE = Message.of("m1", "billing", "k", new byte[0]);
    private static final Settings SETTINGS = Calls.settings(Map.of("secret", Calls.SECRET));

    private final Shipping shipping = new Shipping();
    private final List<Message> received = new CopyOnWriteArrayList<>();
    private final TxnHandler handler = TxnHandler.of(ACCESS)
            .withSagaParticipants(Map.of("stock", shipping))
            .withDestinations(Map.<String, Destination>of("billing", received::add));

    private static SagaEndpoint saga(URI url) {
        return new HttpSagaEndpointProvider().openForSagas(url, SETTINGS, Calls.MAX_WAIT);
    }

    @Test
    void anAnswer_countsOnlyWithTheMarkerAndTheIds() throws Exception {
        AtomicReference<String> head = new AtomicReference<>("");
        try (RawServer server = new RawServer(
                        (request, socket) -> RawHttp.write(socket, RawHttp.message(String.valueOf(head.get()), "")));
                SagaEndpoint saga = saga(server.url());
                var destination = new HttpDestinationProvider().open(server.url(), SETTINGS, Calls.MAX_WAIT)) {
            String acted =
                    "HTTP/1.1 200 OK\ncoordkit-answer: done\ncoordkit-operation: act\ncoordkit-run: r1\ncoordkit-step: ship";
            for (String wrong : List.of(
                    "HTTP/1.1 200 OK",
                    "HTTP/1.1 409 Conflict",
                    acted.replace("r1", "r2"),
                    acted.replace("ship", "pay"),
                    acted.replace(": act", ": compensate"),
                    acted.replace("done", "read-only"))) {
                head.set(wrong);
                assertThat(failure(saga.act(CALL))).as(wrong).hasMessageContaining("does not count");
            }
            head.set(acted);
            assertThat(get(saga.act(CALL)).reply()).isEqualTo(Calls.DONE);

            String delivered =
                    "HTTP/1.1 200 OK\ncoordkit-answer: done\ncoordkit-operation: deliver\ncoordkit-message-id: m1";
            for (String wrong : List.of(
                    "HTTP/1.1 200 OK",
                    delivered.replace("m1", "m2"),
                    delivered.replace("200", "202"),
                    delivered.replace("done", "read-only"),
                    delivered.replace("200", "409").replace("done", "refused\ncoordkit-refusal: BUSINESS"))) {
                head.set(wrong);
                assertThatThrownBy(() -> destination.deliver(MESSAGE), "%s", wrong)
                        .hasMessageContaining("does not count");
            }
            head.set(delivered);
            destination.deliver(MESSAGE);
        }
    }

    @Test
    void sagasAndTcc_neverReachEachOthersParticipants() throws Exception {
        BranchEndpoint willing = call -> CompletableFuture.completedStage(Calls.DONE);
        try (TxnServer sagas = Calls.serve(handler);
                TxnServer tcc = Calls.serve(TxnHandler.participants(Map.of("stock", willing), ACCESS));
                BranchEndpoint coordinator = Calls.participant(Calls.url(sagas.port()));
                SagaEndpoint saga = saga(Calls.url(tcc.port()))) {
            assertThat(List.of(
                            get(coordinator.call(Calls.TRY)),
                            get(saga.act(CALL)).reply()))
                    .allSatisfy(reply -> assertThat(reply).asString().contains("UNKNOWN_PARTICIPANT"));
        }
        assertThat(shipping.calls).isEmpty();
    }

    private int status(Map<String, String> headers, byte[] body) throws Exception {
        Map<String, String> all = new HashMap<>(headers);
        all.put(HttpProtocol.AUTHORIZATION, "Bearer " + Calls.SECRET);
        return get(handler.handle("POST", all::get, new ByteArrayInputStream(body), "test"))
                .status();
    }

    @Test
    void aMissingOrMalformedHeader_runsNothing() throws Exception {
        for (var request : List.of(
                RequestWriter.of(HttpProtocol.ACT, CALL),
                RequestWriter.forget("stock", List.of("r1")),
                RequestWriter.delivery(MESSAGE))) {
            for (String name : request.headers().keySet()) {
                Map<String, String> headers = new HashMap<>(request.headers());
                headers.put(name, "% \n");
                assertThat(name.equals(HttpProtocol.CONTENT_TYPE) || status(headers, request.body()) == 400)
                        .as(name)
                        .isTrue();
                headers.remove(name);
                assertThat(Set.of(HttpProtocol.CONTENT_TYPE, HttpProtocol.KEY).contains(name)
                                || status(headers, request.body()) == 400)
                        .as(name)
                        .isTrue();
            }
        }
        for (String runs : List.of("", "r1\n", "r1 r2", "r\n".repeat(SagaCall.MAX_FORGOTTEN) + "r")) {
            Map<String, String> headers =
                    new HashMap<>(RequestWriter.forget("stock", List.of("r1")).headers());
            headers.put(HttpProtocol.PAYLOAD_LENGTH, Integer.toString(runs.length()));
            assertThat(status(headers, runs.getBytes(UTF_8))).isEqualTo(400);
        }
        assertThat(shipping.calls).isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void anyKey_staysTextInItsHeader() throws Exception {
        Random random = new Random(38);
        int[] characters =
                "a +%,;:\r\n\t\0/\u00fc\u20ac\ud83c\udf4e".codePoints().toArray();
        for (int round = 0; round < 200; round++) {
            StringBuilder key = new StringBuilder();
            random.ints(1 + random.nextInt(60), 0, characters.length).forEach(i -> key.appendCodePoint(characters[i]));
            var request = RequestWriter.delivery(Message.of("m1", "billing", key.toString(), new byte[0]));
            assertThat(request.header(HttpProtocol.KEY)).matches("[!-~]+");
            assertThat(status(request.headers(), request.body())).isEqualTo(200);
            assertThat(received.get(round).key()).contains(key.toString());
        }
    }

    @Test
    void theTraceOfASaga_reachesItsParticipant() throws Exception {
        String trace = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
        try (TxnServer server = Calls.serve(handler);
                SagaEndpoint saga = saga(Calls.url(server.port()))) {
            get(new LogContext("order/17", trace).call(() -> saga.act(CALL)));
        }
        assertThat(shipping.calls).containsExactly("act " + trace);
    }
}
