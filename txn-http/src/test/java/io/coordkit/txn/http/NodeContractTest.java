package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The participant of examples/node. Its business code is in contract.mjs, and asks this test what to do. */
@SuppressWarnings("NullAway.Init") // JUnit and openParticipant set the fields
@Tag("slow")
@Tag("platform")
class NodeContractTest extends ParticipantContract {
    private static final String SECRET = "the-secret-of-the-contract";
    private static final InetSocketAddress FREE_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Deque<Runnable> stops = new ArrayDeque<>();
    private URI url;

    @TempDir
    private Path directory;

    /** The store has no statements and procedures. So these rules show only that a step cannot commit. */
    @BeforeAll
    static void noteTheRulesAboutSql() {
        Conformance.notPromised(NodeContractTest.class, "SQL", "T35", "T37");
    }

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        HttpAccess access = HttpAccess.secret(SECRET);
        try {
            TxnServer home = TxnServer.start(FREE_PORT, TxnHandler.inquiries(Map.of("home", inquiries), access));
            stops.push(home::close);
            NodeProcess node = NodeProcess.start(
                    "src/test/node/contract.mjs",
                    directory,
                    Map.of(
                            "SECRET",
                            SECRET,
                            "HOME_URL",
                            "http://127.0.0.1:" + home.port(),
                            "TEST_URL",
                            "http://127.0.0.1:" + serveBusinessCode(),
                            "STORE_FILE",
                            directory.resolve("store.json").toString(),
                            "REFUSE",
                            REFUSE));
            stops.push(node::close);
            url = node.url();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpEndpoints.participant(url, access, CLIENT, MAX_WAIT);
    }

    @AfterEach
    void stop() {
        stops.forEach(Runnable::run);
    }

    /** Answers the questions of the business code, and returns the port. */
    private int serveBusinessCode() throws IOException {
        HttpServer server = HttpServer.create(FREE_PORT, 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                byte[] answer = answer(
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestBody().readAllBytes());
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(answer);
            }
        });
        server.start();
        stops.push(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private byte[] answer(String question, byte[] body) {
        return switch (question) {
            case "/fault" -> fault().getBytes(UTF_8);
            case "/result" -> nextResult();
            default -> {
                receivedResult(question.equals("/received") ? body : null);
                yield new byte[0];
            }
        };
    }

    private String fault() {
        if (mustCommitEarly() != EarlyCommit.NONE) {
            return "commit";
        }
        return mustFail() ? "fail" : "none";
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        return Integer.parseInt(control("/effects", gid + " " + branch + " " + operation));
    }

    @Override
    protected Runnable lock(String gid, String branch) {
        control("/lock", gid + " " + branch);
        return () -> control("/unlock", "");
    }

    private String control(String path, String key) {
        HttpRequest request = HttpRequest.newBuilder(url.resolve(path))
                .timeout(MAX_WAIT)
                .POST(BodyPublishers.ofString(key))
                .build();
        return CLIENT.sendAsync(request, BodyHandlers.ofString()).join().body();
    }
}
