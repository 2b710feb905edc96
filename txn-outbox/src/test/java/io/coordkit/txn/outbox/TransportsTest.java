package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcMessages;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServer;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages reach a destination in another service, over each transport. */
@ParameterizedClass
@ValueSource(strings = {"http", "grpc"})
@Tag("slow")
@Tag("extended")
class TransportsTest {
    private static final String SECRET = "the-same-secret-on-both-sides";
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Message MESSAGE = Message.of("m1", "billing", null, new byte[0]);

    private final String scheme;
    private final List<Message> received = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> closings = new ArrayDeque<>();

    TransportsTest(String scheme) {
        this.scheme = scheme;
    }

    @AfterEach
    void closeAll() {
        closings.forEach(Runnable::run);
    }

    private URI serve(Map<String, Destination> destinations) throws IOException {
        if (scheme.equals("http")) {
            TxnServer server = TxnServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    TxnHandler.of(HttpAccess.secret(SECRET)).withDestinations(destinations));
            closings.push(server::close);
            return URI.create("http://127.0.0.1:" + server.port());
        }
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(GrpcMessages.service(destinations, Access.secret(SECRET)))
                .build()
                .start();
        closings.push(server::shutdownNow);
        return URI.create("grpc://127.0.0.1:" + server.getPort());
    }

    private Destination client(URI uri, String secret) {
        return client(uri, secret, MAX_WAIT.multipliedBy(2));
    }

    private Destination client(URI uri, String secret, Duration limit) {
        DestinationProvider.Remote remote = ServiceLoader.load(DestinationProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.schemes().contains(scheme))
                .findFirst()
                .orElseThrow()
                .open(uri, new Settings("endpoints.", Map.of("secret", secret)), limit);
        closings.push(remote::close);
        return remote;
    }

    @Test
    void allPartsOfAMessage_arrive() throws Exception {
        String trace = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
        Destination client = client(serve(Map.of("billing", received::add)), SECRET);
        byte[] content = new byte[Message.MAX_BYTES];
        content[content.length - 1] = 7;
        Message full = Message.of("id/1%", "billing", " k\u00fc+\r\nx: y ", content)
                .withHeaders(Map.of(
                        "__TypeId__", " a&b=%+\r\ncoordkit-attempt: 9", "Authorization", "", "x", "\u20ac".repeat(660)))
                .withAttempt(3)
                .withTraceparent(trace);

        client.deliver(full);
        client.deliver(MESSAGE);

        assertThat(received).extracting(TransportsTest::parts).containsExactly(parts(full), parts(MESSAGE));
        assertThat(received).extracting(Message::headers).containsExactly(full.headers(), Map.of());
    }

    private Coordkit fromSettings(DataSource database, URI billing, String secret) {
        return Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(Map.of(
                        "coordkit.outbox.database", "app:database",
                        "coordkit.outbox.destinations.billing", billing.toString(),
                        "coordkit.outbox.endpoints.secret", secret,
                        "coordkit.outbox.retry-first", "PT0.1S",
                        "coordkit.outbox.retry-max", "PT0.2S"))
                .withClients(Map.of("database", database))));
    }

    @Test
    void anOutboxFromSettings_needsTheSecret_andEachMessageTakesEffectOnceInOrder() throws Exception {
        HikariDataSource database = Database.pool(Database.H2.create(), config -> {});
        closings.push(database::close);
        Outbox receiver = SqlOutbox.builder(database).open();
        closings.push(receiver::close);
        Inbox inbox = receiver.inbox("billing");
        URI uri = serve(Map.of("billing", message -> {
            if (inbox.once(message.id(), connection -> received.add(message))) {
                throw new IOException("the answer is lost after the commit");
            }
        }));
        List<String> sent = new ArrayList<>();

        try (Coordkit stranger = fromSettings(database, uri, "another-secret-of-the-tests")) {
            Outbox outbox = stranger.outbox();
            for (int i = 0; i < 3; i++) {
                sent.add(outbox.inTransaction(connection -> outbox.send(connection, "billing", "key", new byte[1])));
            }
            Patiently.await(
                    "an error about the secret",
                    MAX_WAIT,
                    () -> outbox.admin()
                            .show(sent.get(0))
                            .orElseThrow()
                            .lastError()
                            .contains("secret"));
            assertThat(received).isEmpty();
        }
        try (Coordkit sender = fromSettings(database, uri, SECRET)) {
            Patiently.await(
                    "an empty outbox",
                    MAX_WAIT.multipliedBy(2),
                    () -> sender.outbox()
                            .admin()
                            .messages("billing", null, "", 1)
                            .isEmpty());
        }

        assertThat(received).extracting(Message::id).isEqualTo(sent);
    }

    private static List<Object> parts(Message message) {
        return List.of(
                message.id(),
                message.destination(),
                message.key(),
                Payload.of(message.bytes()),
                message.attempt(),
                message.traceparent());
    }

    @Test
    void aFailure_anUnknownName_andAWrongSecret_areNotAcknowledged() throws Exception {
        URI uri = serve(Map.of("billing", received::add, "broken", message -> {
            throw new IOException("a private detail");
        }));
        Destination client = client(uri, SECRET);
        assertThatThrownBy(() -> client.deliver(Message.of("m1", "broken", null, new byte[0])))
                .hasMessageContaining("The destination failed")
                .hasMessageNotContaining("private");
        assertThatThrownBy(() -> client.deliver(Message.of("m1", "mail", null, new byte[0])))
                .hasMessageContainingAll(
                        "no destination 'mail' is served here, only [billing, broken]",
                        "Coordkit.on(...).serve(...)",
                        "coordkit.http.destinations");
        assertThatThrownBy(() -> client(uri, "another-secret-of-the-tests").deliver(MESSAGE))
                .hasMessageContaining("secret");
        assertThat(received).isEmpty();
    }

    @Test
    void aDestinationThatHangs_delaysNoOther_andItsSendersCanBeInterrupted() throws Exception {
        int threadsOfADestination = 32;
        CountDownLatch hanging = new CountDownLatch(threadsOfADestination);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(threadsOfADestination);
        Destination client = client(
                serve(Map.of("billing", received::add, "slow", message -> {
                    hanging.countDown();
                    mayEnd.await();
                })),
                SECRET);
        ExecutorService senders = Executors.newCachedThreadPool();
        closings.push(senders::shutdownNow);
        closings.push(mayEnd::countDown);
        for (int i = 0; i < threadsOfADestination; i++) {
            Message slow = Message.of("m" + i, "slow", null, new byte[0]);
            senders.execute(() -> {
                assertThatThrownBy(() -> client.deliver(slow)).isInstanceOf(InterruptedException.class);
                interrupted.countDown();
            });
        }
        assertThat(hanging.await(1, TimeUnit.MINUTES)).isTrue();

        client.deliver(MESSAGE);

        assertThat(received).hasSize(1);
        senders.shutdownNow();
        assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
    }

    private Outbox outbox(Duration limit, Destination receiver) throws IOException {
        HikariDataSource database = Database.pool(Database.H2.create(), config -> {});
        closings.push(database::close);
        Outbox outbox = Deliveries.quick(database).callTimeout(limit).open();
        outbox.deliverTo("mail", client(serve(Map.of("mail", receiver)), SECRET, limit));
        closings.push(outbox::close);
        return outbox;
    }

    @Test
    void aSlowReceiver_getsMoreTimeWithEachRepeat() throws Exception {
        Duration limit = Duration.ofMillis(300);
        CountDownLatch mayEnd = new CountDownLatch(1);
        Outbox outbox = outbox(limit, message -> mayEnd.await());
        closings.push(mayEnd::countDown);
        String id = Deliveries.send(outbox, "mail", "k");
        Deliveries.await(
                "a call with twice the time",
                () -> outbox.admin().show(id).orElseThrow().lastError().matches("No answer within PT(0.6|1.2|2.4)S"));
        mayEnd.countDown();

        Patiently.await(
                "the acknowledgement", MAX_WAIT, () -> outbox.admin().show(id).isEmpty());
    }

    @Test
    void aRepeatOfARunningCall_getsItsOutcome_andNoThread() throws Exception {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Destination client = client(
                serve(Map.of("billing", message -> {
                    received.add(message);
                    mayEnd.join();
                })),
                SECRET);
        ExecutorService senders = Executors.newCachedThreadPool();
        closings.push(senders::shutdownNow);
        closings.push(() -> mayEnd.complete(true));
        Future<Throwable> first = senders.submit(() -> catchThrowable(() -> client.deliver(MESSAGE)));
        Patiently.await("the call", MAX_WAIT, () -> !received.isEmpty());
        Future<Throwable> repeat = senders.submit(() -> catchThrowable(() -> client.deliver(MESSAGE.withAttempt(2))));

        assertThat(first.get(1, TimeUnit.MINUTES)).isInstanceOf(ParticipantBusyException.class);
        assertThat(repeat).isNotDone();
        mayEnd.complete(true);
        assertThat(repeat.get(1, TimeUnit.MINUTES)).isNull();
        assertThat(received).hasSize(1);
    }

    @Test
    void hundredKeysHangAtTheReceiver_andAnotherKeyArrives() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        Outbox outbox = outbox(Duration.ofMinutes(5), message -> {
            if (message.key().orElseThrow().startsWith("bad")) {
                mayEnd.await();
            }
        });
        closings.push(mayEnd::countDown);
        Deliveries.sendBad(outbox, 100);
        String id = Deliveries.send(outbox, "mail", "healthy");

        Deliveries.await("the healthy message", () -> outbox.admin().show(id).isEmpty());
    }
}
