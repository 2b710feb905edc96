package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.DONE;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.participant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Calls recover from connections that a server has closed, or that a firewall has forgotten. */
class ConnectionsTest {
    private static final String ANSWER = RawHttp.message(
            "HTTP/1.1 200 OK\ncoordkit-answer: done\ncoordkit-gid: order/17\ncoordkit-branch: 1\ncoordkit-operation: try",
            "");

    private final Set<Socket> used = ConcurrentHashMap.newKeySet();

    @Test
    void ifTheServerClosesAnIdleConnectionAtTheNextRequest_thatIsSentAgain() throws Exception {
        AtomicInteger closed = new AtomicInteger();
        try (RawServer server = new RawServer((request, connection) -> {
                    if (!used.add(connection)) {
                        closed.incrementAndGet();
                        connection.close();
                    }
                    RawHttp.write(connection, ANSWER);
                });
                BranchEndpoint client = participant(server.url())) {
            while (closed.get() < 3 && used.size() < 100) {
                assertThat(get(client.call(TRY))).isEqualTo(DONE);
            }
            assertThat(closed).as("connections that were used again").hasValueGreaterThanOrEqualTo(3);
        }
    }

    @Test
    void afterACallWasGivenUpInSilence_theNextOneUsesANewConnection() throws Exception {
        CountDownLatch three = new CountDownLatch(3);
        try (RawServer server = new RawServer((request, connection) -> {
                    if (used.add(connection)) { // later requests on this connection get no answer
                        three.countDown();
                        three.await();
                        RawHttp.write(connection, ANSWER);
                    }
                });
                BranchEndpoint client = participant(server.url())) {
            for (CompletionStage<BranchReply> each : List.of(client.call(TRY), client.call(TRY), client.call(TRY))) {
                assertThat(get(each)).isEqualTo(DONE);
            }
            CompletableFuture<BranchReply> lost = client.call(TRY).toCompletableFuture();
            assertThatThrownBy(() -> lost.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            lost.cancel(false);

            assertThat(get(client.call(TRY))).isEqualTo(DONE);
        }
    }

    @Test
    void closingAnEndpoint_endsItsCalls() throws Exception {
        try (RawServer silent = new RawServer((request, connection) -> used.add(connection))) {
            BranchEndpoint client = participant(silent.url());
            CompletionStage<BranchReply> running = client.call(TRY);
            Patiently.await("the call has arrived", MAX_WAIT, () -> !used.isEmpty());
            client.close();
            client.close();
            assertThat(failure(running)).hasMessageContaining("is closed");
            assertThat(failure(client.call(TRY))).hasMessageContaining("is closed");
        }
    }

    @Test
    void ifAGatewayResetsAllIdleConnections_theCallSucceedsOnANewOne() throws Exception {
        CountDownLatch all = new CountDownLatch(10);
        try (RawServer server = new RawServer((request, connection) -> {
                    if (!used.add(connection)) {
                        connection.setSoLinger(true, 0);
                        connection.close();
                    }
                    all.countDown();
                    all.await();
                    RawHttp.write(connection, ANSWER);
                });
                BranchEndpoint client = participant(server.url())) {
            for (var each : Stream.generate(() -> client.call(TRY)).limit(10).toList()) {
                get(each);
            }

            assertThat(get(client.call(TRY))).isEqualTo(DONE);
        }
    }

    @Test
    void ifAllIdleConnectionsLeadToAnUnavailableInstance_theCallSucceedsOnANewOne() throws Exception {
        CountDownLatch all = new CountDownLatch(10);
        String unavailable = RawHttp.message("HTTP/1.1 503 Service Unavailable", "");
        try (RawServer server = new RawServer((request, connection) -> {
                    all.countDown();
                    all.await();
                    RawHttp.write(connection, used.add(connection) ? ANSWER : unavailable);
                });
                BranchEndpoint client = participant(server.url())) {
            for (var each : Stream.generate(() -> client.call(TRY)).limit(10).toList()) {
                get(each);
            }

            assertThat(get(client.call(TRY))).isEqualTo(DONE);
        }
    }

    @Test
    void duringAnOutageBehindAProxy_theConnectionsAreNotReplacedAgainAndAgain() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (RawServer proxy = new RawServer((request, connection) -> {
                    requests.incrementAndGet();
                    RawHttp.write(connection, RawHttp.message("HTTP/1.1 503 Service Unavailable", ""));
                });
                BranchEndpoint client = participant(proxy.url())) {
            assertThat(failure(client.call(TRY))).hasMessageContaining("503");

            assertThat(requests).as("a third request would need a new client").hasValue(2);
        }
    }

    @Test
    void aServerThatIsBusyOrNamesAWait_isNotCalledAgainAtOnce() throws Exception {
        for (String header : List.of("coordkit-answer: busy", "retry-after: 1")) {
            AtomicInteger requests = new AtomicInteger();
            try (RawServer server = new RawServer((request, connection) -> {
                        requests.incrementAndGet();
                        RawHttp.write(connection, RawHttp.message("HTTP/1.1 503 Any\n" + header, ""));
                    });
                    BranchEndpoint client = participant(server.url())) {
                assertThat(failure(client.call(TRY))).hasMessageContaining("503");
                assertThat(requests).hasValue(1);
            }
        }
    }

    @Test
    void aRepeat_waitsForRetryAfter() throws Exception {
        for (String value : List.of("1", "Fri, 15 Jan 2021 08:00:01 GMT\ndate: Fri, 15 Jan 2021 08:00:00 GMT")) {
            try (RawServer server = busyOnce(value);
                    BranchEndpoint client = participant(server.url())) {
                long began = System.nanoTime();
                assertThat(failure(client.call(TRY))).hasMessageContaining("429");
                assertThat(get(client.call(TRY))).isEqualTo(DONE);
                assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
            }
        }
    }

    @Test
    void aLongRetryAfter_failsTheRepeatAsBusy_andDelaysNoOtherRequest() throws Exception {
        try (RawServer server = busyOnce("999999999999999999");
                BranchEndpoint client =
                        new HttpEndpointProvider().open(server.url(), Calls.settings(Map.of()), MAX_WAIT)) {
            var cancel = Calls.call(Operation.CANCEL, "");
            assertThat(failure(client.call(cancel))).hasMessageContaining("429");
            assertThat(failure(client.call(cancel))).isInstanceOf(ParticipantBusyException.class);
            assertThat(get(client.call(TRY))).isEqualTo(DONE);
        }
    }

    @Test
    void aMalformedRetryAfter_isIgnored() throws Exception {
        for (String value : List.of("soon", "-5")) {
            try (RawServer server = busyOnce(value);
                    BranchEndpoint client = participant(server.url())) {
                assertThat(failure(client.call(TRY))).hasMessageContaining("429");
                assertThat(get(client.call(TRY))).isEqualTo(DONE);
            }
        }
    }

    private static RawServer busyOnce(String retryAfter) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        String busy = RawHttp.message("HTTP/1.1 429 Too Many Requests\nretry-after: " + retryAfter, "");
        return new RawServer(
                (request, connection) -> RawHttp.write(connection, requests.getAndIncrement() == 0 ? busy : ANSWER));
    }
}
