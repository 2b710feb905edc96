package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.INQUIRY;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.SECRET;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.inquiries;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.serve;
import static io.coordkit.txn.http.Calls.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only a complete answer of the participant or the log counts, and only for the request that it repeats. */
class ForeignAnswersTest {
    private static final String ABOUT = "coordkit-gid: order/17\ncoordkit-branch: 1\ncoordkit-operation: ";
    private static final String DONE_HEAD = "HTTP/1.1 200 OK\ncoordkit-answer: done\n" + ABOUT + "try";
    private static final String REFUSED_HEAD =
            "HTTP/1.1 409 Conflict\ncoordkit-answer: refused\ncoordkit-refusal: BUSINESS\n" + ABOUT + "try";
    private static final String CANCEL_HEAD =
            "HTTP/1.1 200 OK\ncoordkit-answer: cancel\ncoordkit-epoch: 1\n" + ABOUT + "inquire";

    private volatile RawServer.Script script = (request, connection) -> connection.close();
    private RawServer proxy;
    private BranchEndpoint client;
    private InquiryEndpoint log;

    @BeforeEach
    void start() throws IOException {
        proxy = new RawServer((request, connection) -> script.run(request, connection));
        client = participant(proxy.url());
        log = inquiries(proxy.url());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        log.close();
        proxy.close();
    }

    /** The body repeats the request with its secret, as the error pages of some proxies do. */
    private void answerWith(String head) {
        script = (request, connection) -> RawHttp.write(connection, RawHttp.message(head, SECRET + " " + request));
    }

    private void assertUnknown(CompletionStage<?> stage, String why) {
        assertThat(failure(stage))
                .isExactlyInstanceOf(TxnException.class)
                .hasMessageContaining(why)
                .hasMessageNotContaining(SECRET);
    }

    private void assertUnknownForAll(String why) {
        assertUnknown(client.call(TRY), why);
        assertUnknown(client.tryForResult(TRY), why);
        assertUnknown(log.ask(INQUIRY), why);
    }

    @Test
    void aStatusWithoutTheMarker_doesNotCount() {
        for (int status : new int[] {200, 202, 401, 404, 409, 503}) {
            answerWith("HTTP/1.1 " + status + " Any\n" + ABOUT + "try\ncoordkit-refusal: BUSINESS");
            assertUnknownForAll("lacks the header coordkit-answer");
        }
    }

    @Test
    void aRedirect_isNotFollowed() {
        Scripted elsewhere = new Scripted();
        try (TxnServer target = serve(elsewhere.handler(HttpAccess.open()))) {
            for (int status : new int[] {301, 302, 303, 307, 308}) {
                answerWith("HTTP/1.1 " + status + " Moved\nlocation: " + url(target.port()));
                assertUnknownForAll("Redirects are not followed");
            }
        }
        assertThat(elsewhere.received).isEmpty();
    }

    @Test
    void anAnswerToAnotherRequest_doesNotCount() throws Exception {
        for (String head : List.of(DONE_HEAD, REFUSED_HEAD, CANCEL_HEAD)) {
            Supplier<CompletionStage<?>> send = () -> head.equals(CANCEL_HEAD) ? log.ask(INQUIRY) : client.call(TRY);
            answerWith(head);
            get(send.get());
            for (String name : List.of("coordkit-gid", "coordkit-branch", "coordkit-operation")) {
                for (String other : List.of(name + ": 2", "x-" + name + ": ", name + ": 2\n" + name + ": ")) {
                    answerWith(head.replace(name + ": ", other));
                    assertUnknown(send.get(), "does not repeat the header " + name);
                }
            }
        }
    }

    @Test
    void anAnswerThatContradictsItself_orIsUnknown_doesNotCount() {
        Map.of(
                        DONE_HEAD.replace("200", "502"),
                        "needs the status 200",
                        REFUSED_HEAD.replace("409", "200"),
                        "needs the status 409",
                        REFUSED_HEAD.replace("BUSINESS", "NEW"),
                        "does not know its coordkit-refusal",
                        DONE_HEAD.replace("done", SECRET),
                        "does not know its coordkit-answer",
                        DONE_HEAD.replace("done", "confirm"),
                        "does not fit a call",
                        DONE_HEAD + "\ncoordkit-result-length: 3",
                        "the length of its body")
                .forEach((head, why) -> {
                    answerWith(head);
                    assertUnknown(client.tryForResult(TRY), why);
                });
        answerWith(CANCEL_HEAD.replace("epoch: 1", "epoch: 0"));
        assertUnknown(log.ask(INQUIRY), "coordkit-epoch");
        answerWith(CANCEL_HEAD.replace("cancel", "done"));
        assertUnknown(log.ask(INQUIRY), "does not fit an inquiry");
    }

    @Test
    void aServerThatSendsTheRequestBack_doesNotGetTheSecretIntoAMessage() {
        for (String broken :
                List.of("Bearer " + SECRET + "\r\n\r\n", RawHttp.head("HTTP/1.1 200 OK\nx " + SECRET + ": 1"))) {
            script = (request, connection) -> {
                RawHttp.write(connection, broken);
                connection.close();
            };
            for (Throwable each = failure(client.call(TRY)); each != null; each = each.getCause()) {
                assertThat(each).hasMessageNotContaining(SECRET);
            }
        }
        answerWith("HTTP/1.1 401 No\ncoordkit-answer: error");
        assertUnknownForAll("status 401");
    }

    @Test
    void aBodyBeyondTheLimit_isGivenUpBeforeItsEnd() {
        String declared = RawHttp.head(DONE_HEAD + "\ncontent-length: 1048577");
        String chunked = RawHttp.head(DONE_HEAD + "\ntransfer-encoding: chunked") + "100001\r\n" + "x".repeat(0x100001);
        for (String beginning : List.of(declared, chunked + "\r\n")) {
            script = (request, connection) -> RawHttp.write(connection, beginning);
            assertUnknownForAll("more than 1048576 bytes");
        }
    }

    @Test
    void aResultBeyondTheLimit_isRefused() {
        String answer = RawHttp.head(DONE_HEAD + "\ncoordkit-result-length: 1048577\ncontent-length: 1048577")
                + "x".repeat(1_048_577);
        script = (request, connection) -> RawHttp.write(connection, answer);

        assertThat(client.tryForResult(TRY).toCompletableFuture().join().reply().toString())
                .contains("UNSUPPORTED", "the result has 1048577 bytes, but the limit is 1048576");
    }

    @Test
    void aBodyThatEndsEarly_doesNotCount() {
        script = (request, connection) -> {
            RawHttp.write(connection, RawHttp.head(DONE_HEAD + "\ncontent-length: 9") + "part");
            connection.close();
        };
        assertUnknownForAll("No answer from");
    }

    @Test
    void aBodyThatTrickles_isGivenUpAtTheTimeout_andItsConnectionClosed() {
        AtomicBoolean closed = new AtomicBoolean();
        script = (request, connection) -> {
            RawHttp.write(connection, RawHttp.head(DONE_HEAD + "\ncontent-length: 1000000"));
            try {
                while (true) {
                    RawHttp.write(connection, "x");
                    Patiently.pause(System.nanoTime());
                }
            } finally {
                closed.set(true);
            }
        };
        HttpClient own = HttpClient.newHttpClient();
        try (BranchEndpoint hurried = HttpEndpoints.participant(proxy.url(), ACCESS, own, Duration.ofMillis(300))) {
            // On a busy machine, a call can time out before it has reached the server.
            Patiently.await("a connection is closed", MAX_WAIT, () -> {
                assertUnknown(hurried.call(TRY), "No complete answer from " + proxy.url() + " within 300 ms");
                return closed.get();
            });
        }
    }
}
