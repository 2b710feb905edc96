package io.coordkit.console.internal.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.console.internal.section.ActionRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The safety rules of docs/production/console.md, as an HTTP client meets them. */
@Isolated("reads the log")
class ConsoleServerTest {
    private static final String ACT = "/api/act?section=parcels";
    private static final String ROWS = "/api/rows?section=parcels";
    private static final String ITEM = "{\"key\": \"p1\", \"seen\": \"v1\"}";
    private static final String RESEND = order("resend", "repaired", ITEM);

    private final Parcels parcels = new Parcels("parcels");
    private final ConsoleServer server = ConsoleServer.start(Parcels.OWNER, List.of(parcels), 0, false, null);

    ConsoleServerTest() throws IOException {
        parcels.put("p1", "post", 1, Duration.ZERO);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private static String order(String action, String reason, String... items) {
        return "{\"action\": \"%s\", \"operator\": \"Ada\", \"reason\": \"%s\", \"items\": [%s]}"
                .formatted(action, reason, String.join(",", items));
    }

    private String send(String method, String path, String body, String... changes) throws IOException {
        return send(server, method, path, body, changes);
    }

    /**
     * Returns the whole answer to a request with the headers of the page.
     *
     * @param changes such as {@code Host=example.org}; without a value, the header is left out
     */
    private static String send(ConsoleServer to, String method, String path, String body, String... changes)
            throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        Map<String, String> headers = new TreeMap<>(Map.of(
                "Host",
                to.uri().getAuthority(),
                "Origin",
                "http://" + to.uri().getAuthority(),
                "Authorization",
                to.uri().getFragment().replace("token=", "Bearer "),
                "Content-Type",
                "application/json",
                "Content-Length",
                Integer.toString(bytes.length),
                "Connection",
                "close"));
        for (String change : changes) {
            headers.put(change.split("=", 2)[0], change.split("=", 2)[1]);
        }
        headers.values().removeIf(String::isEmpty);
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        try (Socket socket = new Socket(to.uri().getHost(), to.port())) {
            socket.getOutputStream().write((head + "\r\n" + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private void assertRefused(int status, String answer) {
        assertThat(answer).startsWith("HTTP/1.1 " + status).doesNotContain("p1");
        assertThat(answer.toLowerCase(Locale.ROOT)).doesNotContain("access-control");
        assertThat(parcels.done).isEmpty();
    }

    @Test
    void eachServer_listensOnLoopback_withItsOwnToken() throws IOException {
        try (ConsoleServer other = ConsoleServer.start(Parcels.OWNER, List.of(), 0, true, null)) {
            assertThat(other.uri().toString()).matches("http://127\\.0\\.0\\.1:\\d+/#token=\\p{XDigit}{48}");
            String token = other.uri().getFragment().replace("token=", "Bearer ");
            assertRefused(403, send("GET", ROWS, "", "Authorization=" + token));
        }
        assertThatThrownBy(() -> ConsoleServer.start(Parcels.OWNER, List.of(), server.port(), true, null))
                .isInstanceOf(IOException.class);
    }

    @Test
    void server_doesNotKeepTheJvmAlive() {
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().equals("HTTP-Dispatcher"))
                .anyMatch(Thread::isDaemon);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Authorization=",
                "Authorization=Basic YWRhOmFkYQ==;X-Coordkit-Token=wrong",
                "Host=example.org;X-Forwarded-Host=localhost;Origin=http://localhost",
                "X-Forwarded-Host=ops.test;Origin=http://example.org",
                "Host=example.org;Origin=http://example.org",
                "Host=localhost.example.org;Origin=http://localhost.example.org",
                "Origin=http://example.org",
                "Origin=http://127.0.0.1:1",
                "Origin=null",
                "Sec-Fetch-Site=same-site",
                "Sec-Fetch-Site=cross-site;Origin="
            })
    void strangers_neitherReadNorAct(String headers) throws IOException {
        assertRefused(403, send("GET", ROWS, "", headers.split(";", -1)));
        assertRefused(403, send("POST", ACT, RESEND, headers.split(";", -1)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Host=localhost:9000;Origin=http://localhost:9000",
                "Origin=https://proxy.example.org;Sec-Fetch-Site=same-origin"
            })
    void ownPage_actsThroughATunnelOrProxy(String headers) throws IOException {
        assertThat(send("POST", ACT, RESEND, headers.split(";", -1))).contains("DONE");
    }

    @ParameterizedTest
    @CsvSource({
        "403, POST, Origin=",
        "415, POST, Content-Type=text/plain",
        "415, POST, Content-Type=",
        "415, POST, Content-Encoding=gzip",
        "405, GET, Accept=*/*",
        "405, PUT, Accept=*/*",
        "405, OPTIONS, Access-Control-Request-Method=POST"
    })
    void onlyPlainJsonByPost_changesData(int status, String method, String header) throws IOException {
        assertRefused(status, send(method, ACT, RESEND, header));
    }

    @Test
    void readOnlyConsole_refusesActions() throws IOException {
        try (ConsoleServer readOnly = ConsoleServer.start(Parcels.OWNER, List.of(parcels), 0, true, null)) {
            assertRefused(403, send(readOnly, "POST", ACT, RESEND));
            assertThat(send(readOnly, "GET", ROWS, "")).contains("p1");
        }
    }

    @Test
    void incompleteOrExcessiveRequests_areRefused() throws IOException {
        for (String body : List.of(
                order("resend", " ", ITEM),
                order("resend", "x".repeat(ActionHandler.MAX_REASON_LENGTH + 1), ITEM),
                order("resend", "why"),
                order("resend", "why", ITEM, "{\"key\": \"p2\"}"),
                order("resend", "why", String.join(",", Collections.nCopies(ActionHandler.MAX_ITEMS + 1, ITEM))),
                order("drop", "not safe for many", ITEM, ITEM),
                order("unknown", "why", ITEM),
                RESEND.replace("Ada", ""),
                RESEND.replace("{\"action", "{\"reason\": \"twice\", \"action"),
                RESEND + RESEND,
                "[".repeat(100_000),
                "")) {
            assertRefused(400, send("POST", ACT, body));
        }
        assertRefused(413, send("POST", ACT, RESEND + " ".repeat(RequestChecks.MAX_BODY_BYTES)));
        assertRefused(414, send("GET", ROWS + "&after=" + "x".repeat(RequestChecks.MAX_QUERY_LENGTH), ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/../Json.class", "/%2e%2e/Json.class", "/none.js", "/page/main.js", "/api/none"})
    void otherPaths_areNotFound(String path) throws IOException {
        assertRefused(404, send("GET", path, ""));
    }

    @Test
    void page_needsNoToken_andForbidsInlineScriptsAndFrames() throws IOException {
        assertThat(send("GET", "/", "", "Authorization=", "Origin="))
                .startsWith("HTTP/1.1 200")
                .contains("default-src 'none'; script-src 'self';", "frame-ancestors 'none'", "nosniff", "no-store")
                .doesNotContain("unsafe", "http://", "https://", "Set-cookie");
    }

    @Test
    void action_isLoggedOnOneLine_withOperatorAndReason() throws IOException {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            send("POST", ACT, order("resend", "two\\nlines", ITEM));
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8))
                .contains("operator 'Ada (unverified)' asked for 'resend' on 'p1' in parcels. Result: DONE."
                        + " Reason: two\\nlines");
    }

    @Test
    void knownOperator_cannotGiveAnotherName() throws IOException {
        try (ConsoleServer named = ConsoleServer.start(Parcels.OWNER, List.of(parcels), 0, false, "bob")) {
            send(named, "POST", ACT, RESEND);
        }
        assertThat(parcels.done).containsExactly(new ActionRequest("resend", "p1", "v1", "bob", "repaired"));
    }

    @Test
    void passwords_areHidden_inCellsAndErrors() throws IOException {
        String url = "redis://ada:swordfish@cache";
        parcels.put("p1", url, 1, Duration.ofHours(1));
        assertThat(send("GET", ROWS, "")).contains("***@cache").doesNotContain("swordfish");

        parcels.before = () -> {
            throw new BackendUnreachableException(url, new IOException());
        };
        assertThat(send("GET", ROWS, "")).startsWith("HTTP/1.1 503").doesNotContain("swordfish");
        assertThat(send("POST", ACT, order("resend", "why", ITEM, ITEM)))
                .containsOnlyOnce("FAILED")
                .doesNotContain("swordfish");
    }
}
