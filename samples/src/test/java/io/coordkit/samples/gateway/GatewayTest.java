package io.coordkit.samples.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.config.Program;
import io.coordkit.samples.proto.AboutGrpc;
import io.coordkit.samples.proto.Fault;
import io.coordkit.samples.proto.FaultReport;
import io.coordkit.samples.proto.FaultRequest;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.OrderEvent;
import io.coordkit.samples.proto.OrderEventsGrpc;
import io.coordkit.samples.proto.StockRoomGrpc;
import io.coordkit.samples.proto.WatchOrdersRequest;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.StartupException;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.Patiently;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

class GatewayTest {
    private static final String JSON = "application/json";
    private static final int MAX_BODY = 500;
    private static final Lifetime LIFETIME = new Lifetime();
    private static final FakeOrders ORDERS = new FakeOrders();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static final CompletableFuture<ServerCallStreamObserver<OrderEvent>> OPEN_CALL = new CompletableFuture<>();

    private static Gateway gateway;

    @BeforeAll
    static void start() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ORDERS)
                .addService(new OneEvent())
                .addService(new InventoryGrpc.InventoryImplBase() {})
                .addService(new StockRoomGrpc.StockRoomImplBase() {})
                .addService(new AboutGrpc.AboutImplBase() {})
                .intercept(ORDERS)
                .build()
                .start();
        LIFETIME.owns(server::shutdownNow);
        Target target = new Target("127.0.0.1", server.getPort());
        gateway = LIFETIME.owns(Gateway.start(
                new GatewayOptions("127.0.0.1", 0, List.of("https://shop.example"), MAX_BODY),
                Services.at(target, target, Connection.PLAIN, LIFETIME),
                Optional.of(new NoFaults())));
    }

    @AfterAll
    static void stop() {
        LIFETIME.close();
    }

    private static final class NoFaults implements Faults {
        @Override
        public FaultReport report() {
            return FaultReport.getDefaultInstance();
        }

        @Override
        public FaultReport apply(FaultRequest request) {
            if (request.getFault() == Fault.START_INVENTORY) {
                throw new StartupException("the inventory service does not start");
            }
            return report();
        }
    }

    /** Sends one event and then fails. If no earlier orders are wanted, it keeps the call open. */
    private static final class OneEvent extends OrderEventsGrpc.OrderEventsImplBase {
        @Override
        public void watchOrders(WatchOrdersRequest request, StreamObserver<OrderEvent> events) {
            if (request.getLatest() == 0) {
                ServerCallStreamObserver<OrderEvent> call = (ServerCallStreamObserver<OrderEvent>) events;
                call.setOnCancelHandler(() -> {}); // otherwise sending to a cancelled call fails
                OPEN_CALL.complete(call);
                return;
            }
            events.onNext(OrderEvent.newBuilder()
                    .setOrderNo("latest-" + request.getLatest())
                    .setReason("größer als 店")
                    .build());
            events.onError(Status.UNAVAILABLE.withDescription("gone").asException());
        }
    }

    private static HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return CLIENT.send(request.build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder post(String path, String body) {
        return to(path).header("Content-Type", JSON).POST(BodyPublishers.ofString(body));
    }

    @Test
    void order_isPlaced_andTheRequestIdGoesThrough() throws Exception {
        HttpResponse<String> reply =
                send(post("/api/orders", "{\"orderNo\": \"A-1\"}").header("X-Request-Id", "r.7"));

        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body()).contains("\"orderId\":\"" + Long.MAX_VALUE + "\"", "\"ORDER_CONFIRMED\"");
        assertThat(reply.headers().firstValue("X-Request-Id")).contains("r.7");
        assertThat(ORDERS.lastRequestId()).isEqualTo("r.7");
    }

    @Test
    void malformedRequestId_isReplaced() throws Exception {
        HttpResponse<String> reply = send(post("/api/orders", "{}").header("X-Request-Id", "two words"));

        assertThat(reply.headers().firstValue("X-Request-Id"))
                .hasValueSatisfying(id -> assertThat(id).matches("[0-9a-f-]{36}"))
                .contains(Objects.requireNonNull(ORDERS.lastRequestId()));
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_ARGUMENT, 400",
        "NOT_FOUND, 404",
        "ALREADY_EXISTS, 409",
        "RESOURCE_EXHAUSTED, 429",
        "INTERNAL, 500",
        "UNAVAILABLE, 503",
        "DEADLINE_EXCEEDED, 504"
    })
    void refusedOrder_hasTheCodeOfItsStatus(String status, int code) throws Exception {
        HttpResponse<String> reply = send(post("/api/orders", "{\"orderNo\": \"" + status + "\"}"));

        assertThat(reply.statusCode()).isEqualTo(code);
        assertThat(reply.headers().firstValue("Content-Type")).contains(JSON);
        assertThat(new Yaml().<Map<String, String>>load(reply.body()))
                .containsEntry("code", status)
                .containsEntry(
                        "message", code == 504 ? "The service did not answer in time; try again" : "<b>because</b>")
                .containsEntry("requestId", ORDERS.lastRequestId());
        assertThat(reply.headers().firstValue("Retry-After"))
                .isEqualTo(code == 429 ? Optional.of("7") : Optional.empty());
    }

    @Test
    void badRequests_areRefusedWithAReason() throws Exception {
        assertRefused(post("/api/orders", "{\"orderNo\": "), 400, "The body is not valid: Unexpected end-of-input");
        assertRefused(post("/api/orders", "{\"colour\": 1}"), 400, "Cannot find field: colour");
        assertRefused(post("/api/orders", " ".repeat(MAX_BODY + 1)), 413, "at most 500 bytes");
        assertRefused(to("/api/orders").POST(BodyPublishers.ofString("{}")), 415, "must be application/json");
        assertRefused(to("/api/orders"), 405, "other methods");
        assertRefused(to("/api/nothing"), 404, "nothing at this path");
        assertRefused(to("/api/orders/events"), 406, "Accept: text/event-stream");
        assertRefused(to("/api/orders/events?latest=101").header("Accept", "text/event-stream"), 400, "0 to 100");
    }

    private static void assertRefused(HttpRequest.Builder request, int code, String words) throws Exception {
        HttpResponse<String> reply = send(request);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(code);
        assertThat(new Yaml().<Map<String, String>>load(reply.body()).get("message"))
                .contains(words);
    }

    @Test
    void events_areSentOn_andAFailureIsTold() throws Exception {
        HttpResponse<String> events = send(to("/api/orders/events?latest=7").header("Accept", "text/event-stream"));

        assertThat(events.body())
                .containsSubsequence(
                        "event: order", "\"orderNo\":\"latest-7\"", "größer als 店", "event: problem", "UNAVAILABLE");
    }

    @Test
    void callForEvents_isCancelled_whenTheReaderHasGone() throws Exception {
        HttpRequest.Builder request = to("/api/orders/events?latest=0").header("Accept", "text/event-stream");
        try (InputStream events =
                CLIENT.send(request.build(), BodyHandlers.ofInputStream()).body()) {
            assertThat(events.read()).isPositive();
        }
        ServerCallStreamObserver<OrderEvent> call = OPEN_CALL.get(2, TimeUnit.MINUTES);

        Patiently.await("the end of the call", Duration.ofMinutes(2), () -> {
            call.onNext(
                    OrderEvent.getDefaultInstance()); // the gateway notices the end of the connection when it writes
            return call.isCancelled();
        });
    }

    @Test
    void optionsOutOfRange_areRefused() {
        assertThat(Program.run(new GatewayMain(), "--port=70000")).isEqualTo(Program.REFUSED);
        assertThat(Program.run(new GatewayMain(), "--max-body=2147483647")).isEqualTo(Program.REFUSED);
    }

    @Test
    void onlyListedOrigins_mayReadAnswers() throws Exception {
        assertThat(allowedOrigin("https://shop.example")).contains("https://shop.example");
        assertThat(allowedOrigin("https://other.example")).isEmpty();

        HttpResponse<String> preflight = send(
                to("/api/orders").header("Origin", "https://shop.example").method("OPTIONS", BodyPublishers.noBody()));
        assertThat(preflight.statusCode()).isEqualTo(204);
        assertThat(preflight.headers().firstValue("Access-Control-Allow-Headers"))
                .hasValueSatisfying(headers -> assertThat(headers).contains("Content-Type"));
    }

    private static Optional<String> allowedOrigin(String origin) throws Exception {
        return send(to("/api/products").header("Origin", origin)).headers().firstValue("Access-Control-Allow-Origin");
    }

    @Test
    void foreignPage_cannotCauseFaults() throws Exception {
        String own = "http://127.0.0.1:" + gateway.port();

        assertThat(send(post("/api/faults", "{}").header("Origin", own)).statusCode())
                .isEqualTo(200);
        assertRefused(post("/api/faults", "{}").header("Origin", "https://shop.example"), 403, "Only the page");
    }

    @Test
    void failedStart_isReportedWithItsReason() throws Exception {
        assertRefused(post("/api/faults", "{\"fault\": \"START_INVENTORY\"}"), 503, "does not start");
    }

    @Test
    void bodyThatIsNotOneJsonValue_isRefused() throws Exception {
        for (String path : List.of("/api/orders", "/api/deliveries", "/api/faults")) {
            assertRefused(post(path, "{}\n{}"), 400, "more than one JSON value");
        }
        assertRefused(post("/api/orders", "{} and more"), 400, "'and'");
        assertRefused(post("/api/orders", "{\"lines\": [], \"lines\": []}"), 400, "Duplicate field 'lines'");
        assertRefused(post("/api/orders", "{\"lines\": [{\"sku\": \"A\", \"sku\": \"B\"}]}"), 400, "'sku'");
        assertRefused(post("/api/orders", "{orderNo: 'A'}"), 400, "double-quote");
        assertRefused(post("/api/orders", "{\"customer\": \"\\ud800\"}"), 400, "surrogate");
        assertRefused(post("/api/orders", "{\"lines\": [{\"quantity\": 1.5}]}"), 400, "1.5");
        assertRefused(post("/api/orders", ""), 400, "not valid");
        assertThat(send(post("/api/orders", "\uFEFF {}\r\n")).statusCode()).isEqualTo(200);
    }

    @Test
    void head_hasTheStatusOfGet() throws Exception {
        for (String path : operations("get").keySet()) {
            assertThat(send(to(path).method("HEAD", BodyPublishers.noBody())).statusCode())
                    .as(path)
                    .isEqualTo(send(to(path)).statusCode());
        }
    }

    @Test
    void waitingRequests_blockNoOtherPath_andTooManyAreRefused() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> replies = Stream.generate(() -> CLIENT.sendAsync(
                        to("/api/products")
                                .header("X-Request-Id", FakeOrders.WAIT)
                                .build(),
                        BodyHandlers.ofString()))
                .limit(101)
                .toList();
        try {
            Patiently.await(
                    "the first answer",
                    Duration.ofMinutes(1),
                    () -> replies.stream().anyMatch(CompletableFuture::isDone));
            HttpResponse<String> first = replies.stream()
                    .filter(CompletableFuture::isDone)
                    .findFirst()
                    .orElseThrow()
                    .get();

            assertThat(first.statusCode()).isEqualTo(429);
            assertThat(first.headers().firstValue("Retry-After")).contains("1");
            assertThat(send(to("/api/faults")).statusCode()).isEqualTo(200);
            assertThat(send(to("/")).statusCode()).isEqualTo(200);
        } finally {
            ORDERS.endWaiting();
            CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    @Test
    void refusedToken_isNamedAsTheTokenOfTheGateway() throws Exception {
        assertRefused(to("/api/stock").header("X-Request-Id", "UNAUTHENTICATED"), 401, "token of the gateway");
    }

    @Test
    void description_hasExactlyTheRoutesOfTheServer() throws IOException {
        List<String> described = new ArrayList<>();
        operations("get").keySet().forEach(path -> described.addAll(List.of("GET " + path, "HEAD " + path)));
        operations("post").keySet().forEach(path -> described.add("POST " + path));

        assertThat(described).containsExactlyInAnyOrderElementsOf(gateway.routes());
    }

    @Test
    void description_hasTheStatusOfEachFailure() throws Exception {
        for (String method : List.of("get", "post")) {
            for (Map.Entry<String, Set<String>> operation : operations(method).entrySet()) {
                String path = operation.getKey();
                List<HttpRequest.Builder> requests = new ArrayList<>();
                for (String failure :
                        List.of("UNAUTHENTICATED", "RESOURCE_EXHAUSTED", "UNAVAILABLE", "DEADLINE_EXCEEDED")) {
                    requests.add((method.equals("get") ? to(path) : post(path, "{}")).header("X-Request-Id", failure));
                }
                if (method.equals("post")) {
                    requests.add(post(path, "{"));
                    requests.add(post(path, " ".repeat(MAX_BODY + 1)));
                    requests.add(to(path).POST(BodyPublishers.ofString("{}")));
                }
                for (HttpRequest.Builder request : requests) {
                    assertThat(operation.getValue())
                            .as("%s %s", method, path)
                            .contains("429", String.valueOf(send(request).statusCode()));
                }
            }
        }
    }

    /** The described status codes of each path that has this method. */
    private static Map<String, Set<String>> operations(String method) throws IOException {
        try (InputStream file = Objects.requireNonNull(Gateway.class.getResourceAsStream("page/openapi.yaml"))) {
            Map<String, Map<String, Map<String, Map<String, Map<String, Object>>>>> description = new Yaml().load(file);
            Map<String, Set<String>> codes = new TreeMap<>();
            Objects.requireNonNull(description.get("paths")).forEach((path, operations) -> {
                Map<String, Map<String, Object>> operation = operations.get(method);
                if (operation != null) {
                    codes.put(
                            path,
                            Objects.requireNonNull(operation.get("responses")).keySet());
                }
            });
            return codes;
        }
    }
}
