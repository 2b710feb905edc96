package io.coordkit.samples.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.samples.calls.Tokens;
import io.coordkit.samples.proto.InventoryGrpc;
import io.coordkit.samples.proto.ListProductsRequest;
import io.coordkit.samples.proto.ProductList;
import io.coordkit.samples.tls.Certificates;
import io.coordkit.samples.tls.Identity;
import io.coordkit.testkit.Patiently;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

/** A server and clients with TLS, tokens and request IDs, in this process. */
class ConnectionTest {
    private static final String TOKEN = "the-right-token-1";
    private static final Duration EVERY = Duration.ofMillis(100);
    private static final Metadata.Key<String> REQUEST_ID =
            Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    private static Path right = Path.of("unset");

    private final Lifetime lifetime = new Lifetime();
    private final List<Boolean> deadlines = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> logged = new AtomicReference<>("");

    @BeforeAll
    static void create() throws Exception {
        certificates(right, "90", "127.0.0.1");
    }

    @AfterEach
    void close() {
        lifetime.close();
    }

    /** Runs the script that users run. */
    private static void certificates(Path directory, String days, String host) throws Exception {
        ProcessBuilder script = new ProcessBuilder("./certificates", directory.toString(), host)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT);
        script.environment().put("DAYS", days);
        int exitCode = script.start().waitFor();
        assumeTrue(exitCode != 127, "openssl is not on the PATH; install it"); // the shell's code for a missing program
        assertThat(exitCode).as("exit code of samples/certificates").isZero();
    }

    private static Identity identity(Path directory, String name) {
        return new Identity(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
    }

    private Certificates read(Path directory, Optional<Identity> identity) throws Exception {
        return lifetime.owns(Certificates.read(directory.resolve("ca.pem"), identity, EVERY));
    }

    private Connection server(Path directory, boolean clientsToo) throws Exception {
        Certificates own = read(directory, Optional.of(identity(directory, "server")));
        return new Connection(own.server(clientsToo), own.client(), tokens(), tokens());
    }

    private Connection client(Optional<Identity> identity) throws Exception {
        return new Connection(Connection.PLAIN.server(), read(right, identity).client(), tokens(), tokens());
    }

    private static Connection plain(String... tokens) {
        return new Connection(Connection.PLAIN.server(), Connection.PLAIN.client(), tokens(tokens), tokens(tokens));
    }

    private static Tokens tokens(String... tokens) {
        return new Tokens(List.of(tokens));
    }

    /** Starts a server that answers ListProducts with an empty list. */
    private Target serve(Connection connection) {
        GrpcServer server = lifetime.owns(GrpcServer.start(
                "test", connection, "127.0.0.1", 0, new InventoryGrpc.InventoryImplBase() {
                    @Override
                    public void listProducts(ListProductsRequest request, StreamObserver<ProductList> answer) {
                        deadlines.add(Context.current().getDeadline() != null);
                        logged.set(MDC.get("requestId") + " " + MDC.get("traceId"));
                        answer.onNext(ProductList.getDefaultInstance());
                        answer.onCompleted();
                    }
                }));
        return new Target("127.0.0.1", server.port());
    }

    private ProductList call(Target target, Connection connection) {
        return InventoryGrpc.newBlockingStub(target.channel(lifetime, connection))
                .listProducts(ListProductsRequest.getDefaultInstance());
    }

    private void assertRefused(Target target, Connection connection, String... words) {
        assertThatThrownBy(() -> call(target, connection))
                .isInstanceOf(StatusRuntimeException.class)
                .satisfies(failure -> assertThat(chain(failure)).contains(words));
    }

    private static String chain(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            text.append(cause).append('\n');
        }
        return text.toString();
    }

    @Test
    void callWithoutTheRightToken_isRefused_butHealthIsShown() {
        Target server = serve(plain(TOKEN, "the-next-token-12"));

        assertThat(call(server, plain(TOKEN))).isNotNull();
        assertThat(call(server, plain("the-next-token-12"))).isNotNull();
        assertRefused(server, plain(), "UNAUTHENTICATED", "no token");
        assertRefused(server, plain("another-token-123"), "UNAUTHENTICATED", "wrong token");
        assertThat(HealthGrpc.newBlockingStub(server.channel(lifetime))
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
    }

    @Test
    void callWithoutADeadline_getsOne() {
        call(serve(plain()), plain());

        assertThat(deadlines).containsExactly(true);
    }

    @Test
    void malformedToken_isRefusedWithoutItsText() {
        assertThatThrownBy(() -> tokens("short")).hasMessageContaining("16").hasMessageNotContaining("short");
        assertThat(tokens(TOKEN)).asString().doesNotContain(TOKEN);
    }

    @Test
    void requestIdOfTheCaller_isLoggedAndReturned_andPassedOn() {
        ManagedChannel channel = serve(plain()).channel(lifetime);
        Metadata sent = new Metadata();
        sent.put(REQUEST_ID, "page-7");
        AtomicReference<Metadata> headers = new AtomicReference<>(new Metadata());
        AtomicReference<Metadata> trailers = new AtomicReference<>(new Metadata());

        InventoryGrpc.newBlockingStub(ClientInterceptors.intercept(
                        channel,
                        MetadataUtils.newAttachHeadersInterceptor(sent),
                        MetadataUtils.newCaptureMetadataInterceptor(headers, trailers)))
                .listProducts(ListProductsRequest.getDefaultInstance());
        assertThat(logged.get()).matches("page-7 [0-9a-f]{32}");
        assertThat(headers.get())
                .extracting(metadata -> metadata.get(REQUEST_ID))
                .isEqualTo("page-7");

        String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
        try (var traceId = MDC.putCloseable("traceId", trace);
                var spanId = MDC.putCloseable("spanId", "00f067aa0ba902b7")) {
            assertThat(List.of(traceId, spanId)).doesNotContainNull();
            InventoryGrpc.newBlockingStub(channel).listProducts(ListProductsRequest.getDefaultInstance());
        }
        assertThat(logged.get()).isEqualTo(trace + " " + trace);
    }

    @Test
    void tls_worksWithAndWithoutAClientCertificate() throws Exception {
        Target server = serve(server(right, false));
        assertThat(call(server, client(Optional.empty()))).isNotNull();
        assertRefused(server, plain(), "UNAVAILABLE");

        Target mutual = serve(server(right, true));
        assertThat(call(mutual, client(Optional.of(identity(right, "client"))))).isNotNull();
        assertRefused(mutual, client(Optional.empty()), "UNAVAILABLE");
    }

    @Test
    void certificateForAnotherHost_isRefused(@TempDir Path other) throws Exception {
        copyAuthority(other);
        certificates(other, "90", "10.0.0.7");

        assertRefused(serve(server(other, false)), client(Optional.empty()), "UNAVAILABLE", "127.0.0.1");
    }

    @Test
    void unusableFiles_areRefusedWithTheCause(@TempDir Path old) throws Exception {
        certificates(old, "0", "127.0.0.1");
        Path certificate = right.resolve("server.pem");

        assertThatThrownBy(() -> read(right, Optional.of(identity(old, "server"))))
                .hasMessageContaining("server.pem expired at");
        assertThatThrownBy(() -> read(right, Optional.of(new Identity(certificate, right.resolve("client-key.pem")))))
                .hasMessageContaining("client-key.pem does not belong to the certificate");
        assertThatThrownBy(() -> read(right, Optional.of(new Identity(certificate, certificate))))
                .hasMessageContaining("server.pem has no RSA or EC key");
        assertThatThrownBy(() -> Certificates.read(old.resolve("server.pem"), Optional.empty(), EVERY))
                .as("an authority")
                .hasMessageContaining("expired at");
    }

    @Test
    void replacedFiles_areUsedOnlyIfTheyAreGood(@TempDir Path own) throws Exception {
        copyAuthority(own);
        certificates(own, "90", "10.0.0.7");
        Target server = serve(server(own, false));
        Connection client = client(Optional.empty());
        assertThat(answers(server, client)).isFalse();

        certificates(own, "90", "127.0.0.1");
        Patiently.await(
                "the server uses the replaced certificate", Duration.ofMinutes(1), () -> answers(server, client));

        Files.copy(own.resolve("client-key.pem"), own.resolve("server-key.pem"), StandardCopyOption.REPLACE_EXISTING);
        assertKeepsAnswering(server, client);
        certificates(own, "0", "127.0.0.1");
        assertKeepsAnswering(server, client);
    }

    /** Each call has a new connection, and the files are read several times meanwhile. */
    private void assertKeepsAnswering(Target server, Connection client) {
        long end = System.nanoTime() + EVERY.multipliedBy(5).toNanos();
        Patiently.await("several readings", Duration.ofMinutes(1), () -> {
            boolean isLast = System.nanoTime() - end > 0;
            assertThat(call(server, client)).isNotNull();
            return isLast;
        });
    }

    private boolean answers(Target server, Connection client) {
        try {
            return call(server, client).isInitialized();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private static void copyAuthority(Path directory) throws IOException {
        for (String file : List.of("ca.pem", "ca-key.pem")) {
            Files.copy(right.resolve(file), directory.resolve(file));
        }
    }
}
