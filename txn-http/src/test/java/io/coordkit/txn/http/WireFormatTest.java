package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.INQUIRY;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.call;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.inquiries;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.payload;
import static io.coordkit.txn.http.Calls.serve;
import static io.coordkit.txn.http.Calls.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bytes on the network are those in {@code txn-http/PROTOCOL.md}. Participants in other languages depend on them. */
class WireFormatTest {
    private static final Set<String> UNSPECIFIED = Set.of("host", "user-agent", "date", "content-length");

    private final Scripted service = new Scripted();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final TxnServer server = serve(service.handler(ACCESS)
            .withSagaParticipants(Map.of("shipping", new Shipping()))
            .withDestinations(Map.of("billing", message -> {})));
    private RawServer tap;

    @BeforeEach
    void startTap() throws IOException {
        tap = new RawServer((request, connection) -> {
            String answer = RawHttp.exchange(url(server.port()), request);
            seen.addAll(List.of(sorted(request), sorted(answer)));
            RawHttp.write(connection, answer);
        });
    }

    @AfterEach
    void stop() throws IOException {
        tap.close();
        server.close();
    }

    private static String sorted(String message) {
        String[] parts = message.split("\r\n\r\n", 2);
        List<String> head = parts[0].lines().toList();
        Stream<String> headers = head.stream()
                .skip(1)
                .map(line -> line.split(":", 2))
                .filter(pair -> !UNSPECIFIED.contains(pair[0].toLowerCase(Locale.ROOT)))
                .map(pair -> pair[0].toLowerCase(Locale.ROOT) + ":" + pair[1])
                .sorted();
        return Stream.concat(Stream.of(head.get(0)), headers).collect(Collectors.joining("\n", "", "\n"))
                + (parts[1].isEmpty() ? "" : "\n" + parts[1] + "\n");
    }

    @Test
    void aTryAndAnInquiry_areThoseOfThePage() throws Exception {
        service.answer(TryReply.done(payload("reservation 42")));
        service.outcome = new InquiryReply.Cancel(2, "its coordinator is gone");
        try (BranchEndpoint client = participant(tap.url());
                InquiryEndpoint log = inquiries(tap.url())) {
            get(client.tryForResult(TRY));
            get(log.ask(INQUIRY));
        }
        assertThat(seen).containsExactlyElementsOf(examples().subList(0, 4));
    }

    private static List<String> examples() throws IOException {
        return Pattern.compile("(?s)```http\n(.*?)```")
                .matcher(Files.readString(Path.of("PROTOCOL.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void theCallsOfASagaAndAMessage_areThoseOfThePage() throws Exception {
        SagaCall call = SagaCall.of("5f0c9a7e", "ship", "order/17", "checkout", "shipping", Calls.ORIGIN.deadline());
        HttpClient http = HttpClient.newHttpClient();
        try (SagaEndpoint saga = HttpEndpoints.sagaParticipant(tap.url(), ACCESS, http, Calls.MAX_WAIT);
                var destination = HttpEndpoints.destination(tap.url(), ACCESS, http, Calls.MAX_WAIT)) {
            get(saga.act(call.withRequest(payload("2 apples"))));
            get(saga.forget("shipping", List.of("5f0c9a7e", "b81d0c33")));
            assertThat(seen.remove(3)).contains("answer: done\n", "operation: forget\n");
            destination.deliver(io.coordkit.outbox.Message.of(
                    "9d2e41b0", "billing", "customer/7", "order 17 paid".getBytes(UTF_8)));
            assertThat(seen)
                    .containsExactlyElementsOf(examples().stream().skip(4).toList());

            get(saga.compensate(call));
            assertLast("operation: compensate\n", "HTTP/1.1 200", "answer: done\n");
            get(saga.compensate(call.withActionDone(true)));
            assertLast("\ncoordkit-action-done: 1\n", "HTTP/1.1 200");
            get(saga.act(call.withForwardOnly(true)));
            assertLast("\ncoordkit-forward-only: 1\n", "HTTP/1.1 200");
        }
    }

    @Test
    void theOtherOperationsAndAnswers_keepTheirNames() throws Exception {
        try (BranchEndpoint client = participant(tap.url());
                InquiryEndpoint log = inquiries(tap.url())) {
            get(client.call(call(Operation.CANCEL, "t\u00fckendi, 1+1")));
            assertLast("operation: cancel\n", "HTTP/1.1 200", "answer: done\n");
            assertThat(seen.get(0)).contains("\ncoordkit-reason: t%C3%BCkendi%2C%201%2B1\n");
            assertThat(seen.get(1)).doesNotContain("result-length");

            service.answer(TryReply.of(new BranchReply.ReadOnly()));
            get(client.call(call(Operation.CAN_COMMIT, "")));
            assertLast("operation: can-commit\n", "HTTP/1.1 200", "answer: read-only\n");

            service.answer(TryReply.of(new RefusedException("sold-out", "t\u00fckendi").toReply()));
            get(client.call(call(Operation.PRE_COMMIT, "")));
            assertLast(
                    "operation: pre-commit\n",
                    "HTTP/1.1 409",
                    "answer: refused\n",
                    "\ncoordkit-refusal: BUSINESS\n",
                    "\ncoordkit-business-code: sold-out\n",
                    "\nt\u00c3\u00bckendi\n");

            service.reply = () -> CompletableFuture.failedStage(new ParticipantBusyException("full", null));
            failure(client.call(call(Operation.CONFIRM, "")));
            assertLast("operation: confirm\n", "HTTP/1.1 503", "answer: busy\n");

            service.reply = () -> CompletableFuture.failedStage(new IllegalStateException());
            failure(client.call(TRY));
            assertLast("operation: try\n", "HTTP/1.1 500", "answer: error\n");

            get(log.ask(INQUIRY));
            assertLast("operation: inquire\n", "HTTP/1.1 200", "answer: undecided\n");
            service.outcome = new InquiryReply.Confirm(3);
            get(log.ask(INQUIRY));
            assertLast("operation: inquire\n", "HTTP/1.1 200", "answer: confirm\n", "\ncoordkit-epoch: 3\n");
        }
    }

    private void assertLast(String inRequest, String... inAnswer) {
        assertThat(seen.get(seen.size() - 2)).contains(inRequest);
        assertThat(seen.get(seen.size() - 1)).contains(inAnswer);
    }
}
