package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.DONE;
import static io.coordkit.txn.http.Calls.ORIGIN;
import static io.coordkit.txn.http.Calls.SECRET;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.call;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.inquiries;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a {@link TxnHandler} does on every server. */
abstract class ServerCases {
    private final Scripted service = new Scripted();
    private URI url;
    private BranchEndpoint client;

    abstract URI mount(TxnHandler handler) throws IOException;

    @BeforeEach
    final void start() throws IOException {
        url = mount(service.handler(ACCESS.orSecret("the-next-secret-of-the-server")));
        client = participant(url);
    }

    @AfterEach
    final void closeClient() {
        client.close();
    }

    @Test
    final void anyNamesReasonsAndBytes_arriveUnchanged() throws Exception {
        Random random = new Random(TestSize.seed(getClass()));
        try (InquiryEndpoint log = inquiries(url)) {
            for (int i = 0; i < TestSize.of(24, 2000); i++) {
                String gid = i == 0 ? "a/../b%2F%#?&;,\"\\" : name(random, 64);
                String reason = i == 0 ? "\u6ca1".repeat(500) : text(random);
                long epoch = Long.MAX_VALUE - i;
                TxnOrigin origin = new TxnOrigin("orders", name(random, 96), epoch, ORIGIN.deadline());
                byte[] bytes = new byte[i == 1 ? Payload.MAX_BYTES : random.nextInt(3) * 50];
                random.nextBytes(bytes);
                Operation operation = inTurn(Operation.values(), i);
                BranchCall call = new BranchCall(
                        gid, name(random, 32), "stock", operation, i + 1, origin, Payload.of(bytes), reason);
                BranchReply.Code code = inTurn(BranchReply.Code.values(), i);
                BranchReply refusal =
                        new BranchReply.Refused(code, reason).withBusinessCode(i % 3 == 0 ? "" : "no-" + i);
                service.answer(TryReply.of(refusal));
                service.outcome = i % 2 == 0 ? new InquiryReply.Cancel(epoch, reason) : new InquiryReply.Confirm(epoch);
                Inquiry inquiry = new Inquiry(gid, call.branch(), origin);

                assertThat(get(client.call(call))).hasToString(refusal.toString());
                assertThat(get(log.ask(inquiry))).isEqualTo(service.outcome);
                assertThat(service.received).containsExactly(call, inquiry);
                service.received.clear();
            }
        }
    }

    private static <T> T inTurn(T[] all, int turn) {
        return all[turn % all.length];
    }

    private static String name(Random random, int longest) {
        return string(random.ints(1 + random.nextInt(longest), '!', '~' + 1).toArray());
    }

    private static String text(Random random) {
        int[] some = "a +%\r\n:\u00fc\u6ca1\ud83d\ude00".codePoints().toArray();
        return string(random.ints(random.nextInt(40), 0, some.length)
                .map(i -> some[i])
                .toArray());
    }

    private static String string(int[] codePoints) {
        return new String(codePoints, 0, codePoints.length);
    }

    @Test
    final void noResultAnEmptyResultAndReadOnly_allDiffer() throws Exception {
        for (TryReply reply : List.of(
                TryReply.of(DONE),
                TryReply.done(payload("")),
                TryReply.done(payload("42")),
                TryReply.of(new BranchReply.ReadOnly()))) {
            service.answer(reply);
            assertThat(get(client.tryForResult(TRY))).isEqualTo(reply);
            assertThat(get(client.call(TRY))).isEqualTo(reply.reply());
        }
    }

    @Test
    final void aLongReason_isCutInsteadOfRefused() throws Exception {
        assertThat(get(client.call(call(Operation.CANCEL, "\u6ca1".repeat(5000)))))
                .isEqualTo(DONE);
        assertThat(service.received).containsExactly(call(Operation.CANCEL, "\u6ca1".repeat(500)));
    }

    @Test
    final void aFailure_isNoVote_andItsCauseStaysOnTheServer() {
        List<Supplier<CompletionStage<TryReply>>> faults = List.of(
                () -> CompletableFuture.failedStage(new IllegalStateException("internal detail")),
                () -> CompletableFuture.completedStage(null),
                () -> {
                    throw new IllegalArgumentException("internal detail");
                });
        for (Supplier<CompletionStage<TryReply>> fault : faults) {
            service.reply = fault;
            assertThat(failure(client.tryForResult(TRY)))
                    .isExactlyInstanceOf(TxnException.class)
                    .hasMessageContaining("status 500")
                    .hasMessageNotContaining("internal detail");
        }
        service.reply = () -> CompletableFuture.failedStage(new ParticipantBusyException("full", null));
        assertThat(failure(client.call(TRY))).isInstanceOf(ParticipantBusyException.class);
    }

    @Test
    final void anUnknownParticipantIsRefused_anUnknownLogGivesNoAnswer() throws Exception {
        BranchCall call = new BranchCall("g", "1", "other", Operation.TRY, 1, ORIGIN, payload(""), "");
        assertThat(get(client.call(call)))
                .isEqualTo(
                        new BranchReply.Refused(
                                BranchReply.Code.UNKNOWN_PARTICIPANT,
                                "no participant 'other' is served here, only [stock]. Check the name and the URL, or offer the"
                                        + " participant at that service with Coordkit.on(...).serve(...). In Spring, define it as a bean there"));
        try (InquiryEndpoint log = inquiries(url)) {
            assertThat(failure(log.ask(new Inquiry("g", "1", new TxnOrigin("other", "c/1", 1, Instant.EPOCH)))))
                    .hasMessageContaining("log 'other' is not served here");
        }
    }

    @Test
    final void theTraceOfTheCaller_reachesTheParticipant() throws Exception {
        String trace = "00-" + "ab".repeat(16) + "-" + "cd".repeat(8) + "-01";
        get(new LogContext("order/17", trace).call(() -> client.call(TRY)));
        assertThat(service.context).isEqualTo("order/17 " + trace);
    }

    @Test
    final void onlyTheServersSecretsAreAccepted_andNoMessageHasOne() throws Exception {
        String wrong = SECRET + "x";
        for (Map<String, String> settings : List.of(Map.of("secret", wrong), Map.<String, String>of())) {
            try (BranchEndpoint stranger = participant(url, settings)) {
                assertThat(failure(stranger.call(TRY)))
                        .hasMessageContaining(settings.isEmpty() ? "no secret" : "a wrong secret")
                        .hasMessageNotContaining(SECRET);
            }
        }
        assertThat(RawHttp.exchange(url, head("coordkit-operation: inquire"))).startsWith("HTTP/1.1 401");
        assertThat(service.received).isEmpty();
        try (BranchEndpoint updated = participant(url, Map.of("secret", "the-next-secret-of-the-server"))) {
            assertThat(get(updated.call(TRY))).isEqualTo(DONE);
        }
    }

    @Test
    final void aWrongSecretOrADeclaredLengthBeyondTheLimit_isRefusedBeforeTheBodyIsSent() throws IOException {
        assertThat(RawHttp.exchange(url, head("content-length: 100"))).startsWith("HTTP/1.1 401");
        assertThat(RawHttp.exchange(url, head("authorization: Bearer " + SECRET + "\ncontent-length: 1048577")))
                .startsWith("HTTP/1.1 413")
                .endsWith("at most 1048576 bytes");
    }

    @Test
    final void chunksBeyondTheLimit_areRefusedBeforeTheLastOne() throws IOException {
        String head = head("authorization: Bearer " + SECRET + "\ntransfer-encoding: chunked");
        String chunks = ("10000\r\n" + "x".repeat(0x10000) + "\r\n").repeat(16) + "1\r\nx\r\n";
        assertThat(RawHttp.exchange(url, head + chunks)).startsWith("HTTP/1.1 413");
    }

    @Test
    final void anotherMethod_isRefused() throws IOException {
        assertThat(RawHttp.exchange(url, head("authorization: Bearer " + SECRET).replace("POST", "GET")))
                .startsWith("HTTP/1.1 405");
    }

    private String head(String headers) {
        return RawHttp.head("POST " + url.getPath() + " HTTP/1.1\nhost: localhost\n" + headers);
    }
}
