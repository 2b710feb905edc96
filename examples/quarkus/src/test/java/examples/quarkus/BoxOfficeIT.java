package examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.QuickJvm;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The packaged application as a real process, with Quarkus's own class loader, pool and transaction manager. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("platform")
@Tag("slow")
class BoxOfficeIT {
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    private static final int CUSTOMERS = 30;

    record Rows(List<Concert> concerts, List<Wallet> wallets, List<Booking> bookings) {}

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ObjectMapper json = new ObjectMapper();
    private final URI root = URI.create("http://127.0.0.1:" + FreePort.find() + "/");
    private final List<Process> processes = new ArrayList<>();
    private final Path output;

    BoxOfficeIT(@TempDir Path logs) {
        output = logs.resolve("quarkus.log");
    }

    @AfterEach
    void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void theRequestsOfTheManual_bookOnce_andGiveRefusedSeatsBack() throws Exception {
        Process application = start("h2");
        var first = book(1, 2);
        var doubleClick = book(1, 2);
        assertThat(first.get().statusCode()).as(log()).isEqualTo(200);
        assertThat(doubleClick.get().body()).isEqualTo(first.get().body());
        HttpResponse<String> refused = book(2, 4).get();
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("not enough credits");
        assertThat(book(2, -1).get().statusCode()).isEqualTo(400);
        assertBookedOnce(1);

        application.destroy();
        assertThat(application.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(log()).contains("stopped in").doesNotContain("ERROR");
    }

    @Test
    void onPostgreSql_killedAmidBookings_theSeatsAndCreditsAddUp() throws Exception {
        String url = Servers.shared().postgreSql().createDatabase("example_quarkus");
        String[] options = {
            "-Dquarkus.datasource.jdbc.url=" + url,
            "-Dcoordkit.locks.ttl=10s",
            "-Dcoordkit.sagas.lease=5s",
            "-Dcoordkit.outbox.lease=5s"
        };
        start("postgresql", options);
        Jdbi.create(url)
                .useHandle(db -> db.execute(
                        "INSERT INTO wallet (customer, credits, reserved) SELECT 'customer-' || n, 3, 0 FROM generate_series(4, ?) n",
                        CUSTOMERS));
        assertThat(book(1, 2).get().statusCode()).as(log()).isEqualTo(200);
        CompletableFuture.anyOf(IntStream.rangeClosed(2, CUSTOMERS)
                        .mapToObj(customer -> book(customer, 2))
                        .toArray(CompletableFuture[]::new))
                .get();
        kill();

        start("postgresql", options);
        awaitRest();
        for (int customer = 1; customer <= CUSTOMERS; customer++) {
            assertThat(book(customer, 2).get().statusCode()).as(log()).isEqualTo(200);
        }
        assertBookedOnce(CUSTOMERS);
    }

    private void assertBookedOnce(int customers) {
        awaitRest();
        Rows rows = rows();
        assertThat(rows.bookings()).hasSize(customers).allSatisfy(booking -> {
            assertThat(booking.ticket).isEqualTo("ticket-" + booking.id);
            assertThat(booking.mails).isEqualTo(1);
        });
        assertThat(rows.concerts()).extracting(concert -> concert.free).containsExactly(100 - 2 * customers);
        assertThat(rows.wallets())
                .filteredOn(wallet -> wallet.credits != 3)
                .hasSize(customers)
                .allMatch(wallet -> wallet.credits == 1);
    }

    private void awaitRest() {
        Patiently.await("the end of all transactions, sagas and messages", MAX_WAIT, () -> {
            Rows rows = rows();
            return rows.concerts().stream().allMatch(concert -> concert.reserved == 0)
                    && rows.wallets().stream().allMatch(wallet -> wallet.reserved == 0)
                    && rows.bookings().stream().allMatch(booking -> booking.mails > 0);
        });
    }

    private Process start(String database, String... options) throws IOException {
        List<String> command = QuickJvm.command(options);
        command.addAll(
                List.of("-Dquarkus.http.port=" + root.getPort(), "-jar", "target/" + database + "/quarkus-run.jar"));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        processes.add(process);
        Patiently.await("the start of Quarkus", MAX_WAIT, () -> !process.isAlive() || log().contains("Listening on"));
        assertThat(process.isAlive()).as(log()).isTrue();
        return process;
    }

    private CompletableFuture<HttpResponse<String>> book(int customer, int seats) {
        String order = "{\"customer\":\"customer-" + customer + "\",\"concert\":\"jazz\",\"seats\":" + seats + "}";
        return send(HttpRequest.newBuilder(root.resolve("bookings"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(order)));
    }

    private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
        return http.sendAsync(request.timeout(MAX_WAIT).build(), HttpResponse.BodyHandlers.ofString());
    }

    private Rows rows() {
        try {
            return json.readValue(send(HttpRequest.newBuilder(root)).join().body(), Rows.class);
        } catch (IOException e) {
            throw new UncheckedIOException(log(), e);
        }
    }

    private String log() {
        try {
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
