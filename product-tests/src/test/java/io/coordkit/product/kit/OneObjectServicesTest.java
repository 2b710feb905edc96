package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TestCertificates;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Services that call each other, each opened by {@link Coordkit#on}. Every service has a secret of its own. */
@Tag("slow")
@Tag("extended")
class OneObjectServicesTest {
    private static final Saga<String> SHIPMENT = Saga.named("shipment", 1, Codec.text())
            .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));

    private final Bookshop shopDb = new Bookshop(Database.H2);
    private final Bookshop warehouseDb = new Bookshop(Database.H2);
    private final int shopPort = FreePort.find();

    @AfterEach
    void closeDatabases() {
        shopDb.close();
        warehouseDb.close();
    }

    private static ServiceAccess access(String scheme, String service) {
        String secret = "the-secret-of-the-" + service;
        return scheme.startsWith("http") ? HttpAccess.secret(secret) : Access.secret(secret);
    }

    private static CoordkitSetup listening(
            CoordkitSetup setup, String scheme, String service, int port, String... caKeys) {
        InetSocketAddress address = new InetSocketAddress("localhost", port);
        if (!scheme.endsWith("s")) {
            return setup.listen(address, access(scheme, service));
        }
        TestCertificates files = Servers.shared().certificates();
        List.of(caKeys)
                .forEach(key -> setup.set("coordkit." + key + ".ca", files.ca().toString()));
        return setup.listen(address, access(scheme, service), files.serverCertificate(), files.serverKey(), null);
    }

    private CoordkitSetup warehouse(String scheme) {
        CoordkitSetup setup = Coordkit.on(warehouseDb.pool)
                .serve(STOCK, Bookshop.stock())
                .asks("shop", scheme + "://localhost:" + shopPort, access(scheme, "shop"));
        return listening(
                setup.set("coordkit.participants.reservation-ttl", "500ms"),
                scheme,
                "warehouse",
                0,
                "participants.logs.shop");
    }

    private CoordkitSetup shop(String scheme, int warehousePort) {
        CoordkitSetup setup = Coordkit.on(shopDb.pool)
                .name("shop")
                .participant(STOCK, scheme + "://localhost:" + warehousePort, access(scheme, "warehouse"));
        return listening(setup, scheme, "shop", shopPort, "tcc.endpoints");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void transactionsSagasAndMessages_reachTheirServices(String scheme) throws Exception {
        CoordkitSetup postSetup = Coordkit.on(warehouseDb.pool).serve(PACKER, Bookshop.packer());
        postSetup.serve(
                "mail",
                message -> postSetup
                        .kit()
                        .inbox("mail")
                        .once(message.id(), connection -> Bookshop.note(connection, "mailed")));
        try (Coordkit warehouse = warehouse(scheme).open();
                Coordkit post = listening(postSetup, scheme, "post", 0).open();
                Coordkit shop = shop(scheme, warehouse.port())
                        .participant(PACKER, scheme + "://localhost:" + post.port(), access(scheme, "post"))
                        .saga(SHIPMENT)
                        .destination("mail", scheme + "://localhost:" + post.port(), access(scheme, "post"))
                        .open()) {
            shop.tcc()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"), (connection, reserved) -> {
                        shop.sagas().start(connection, SHIPMENT, "order-1", "atlas");
                        shop.outbox().send(connection, "mail", null, new byte[0]);
                    })
                    .orElseThrow();
            shop.awaitIdle(MAX_WAIT);

            assertThat(warehouseDb.effects())
                    .containsExactlyInAnyOrder("reserved atlas", "sold atlas", "packed atlas", "mailed");
            assertThat(warehouseDb.tablesOfCoordkit()).noneMatch(table -> table.startsWith("coordkit_txn"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https", "grpc", "grpcs"})
    void aParticipantThatGetsNoConfirm_asksForTheOutcome(String scheme) throws Exception {
        Coordkit first = warehouse(scheme).open();
        try (first;
                Coordkit shop = shop(scheme, first.port()).open()) {
            Outcome<String> outcome = shop.tcc()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> {
                        String reserved = tx.call(STOCK, "atlas");
                        first.close();
                        return reserved;
                    });
            assertThat(outcome).isInstanceOf(Outcome.Committed.class);

            try (Coordkit onAnotherPort = warehouse(scheme).open()) {
                onAnotherPort.awaitIdle(MAX_WAIT);
            }
            assertThat(warehouseDb.effects()).containsExactly("reserved atlas", "sold atlas");
        }
    }

    @Test
    void aConfirmDuringTheStart_opensTheCoordinator_withAllItsParticipants() throws Exception {
        Coordkit first = warehouse("http").open();
        try (first;
                Coordkit shop = shop("http", first.port()).open()) {
            shop.tcc()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> {
                        String reserved = tx.call(STOCK, "atlas");
                        first.close();
                        return reserved;
                    })
                    .orElseThrow();
            CoordkitSetup setup = Coordkit.on(withSlowConnections(warehouseDb.pool));
            // These open after the stock, and take seconds. Meanwhile the stock could ask the shop.
            List<ParticipantType<String, String>> later = IntStream.range(10, 50)
                    .mapToObj(number -> ParticipantType.of("z" + number, Codec.text(), Codec.text()))
                    .toList();
            later.forEach(type -> setup.participant(type, Bookshop.stock()));
            ParticipantType<String, String> opensLast = later.get(later.size() - 1);
            setup.serve(
                            STOCK,
                            Bookshop.stock((step, book, reserved) -> setup.kit().tcc()))
                    .set("coordkit.participants.reservation-ttl", "100ms")
                    .asks("shop", "http://localhost:" + shopPort, access("http", "shop"));

            try (Coordkit warehouse = listening(setup, "http", "warehouse", 0).open()) {
                Patiently.await(
                        "the confirm", MAX_WAIT, () -> warehouseDb.effects().contains("sold atlas"));
                assertThat(warehouse.tcc().begin("own-1").timeout(MAX_WAIT).run(tx -> tx.call(opensLast, "map")))
                        .isInstanceOf(Outcome.Committed.class);
            }
        }
    }

    private static DataSource withSlowConnections(DataSource pool) {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        Thread.sleep(50);
                    }
                    return method.invoke(pool, arguments);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void aCallerWithAnotherSecret_reservesNothing(String scheme) throws Exception {
        try (Coordkit warehouse = warehouse(scheme).open();
                Coordkit stranger = Coordkit.on(shopDb.pool)
                        .name("shop")
                        .participant(STOCK, scheme + "://localhost:" + warehouse.port(), access(scheme, "post"))
                        .set("coordkit.require-server", "false")
                        .open()) {
            assertThat(stranger.tcc()
                            .begin("order-1")
                            .timeout(Duration.ofSeconds(1))
                            .run(tx -> tx.call(STOCK, "atlas")))
                    .isInstanceOf(Outcome.Aborted.class);
            assertThat(warehouseDb.effects()).isEmpty();
        }
    }

    @Test
    void close_waitsForAServedDelivery_whichCanStillUseTheKit() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CoordkitSetup setup = Coordkit.on(warehouseDb.pool);
        setup.serve("mail", message -> {
            running.countDown();
            Thread.sleep(200);
            setup.kit().inbox("mail").once(message.id(), connection -> Bookshop.note(connection, "mailed"));
        });
        Coordkit post = listening(setup, "http", "post", 0).open();
        try (post;
                Coordkit shop = Coordkit.on(shopDb.pool)
                        .destination("mail", "http://localhost:" + post.port(), access("http", "post"))
                        .open()) {
            shop.outbox().inTransaction(connection -> shop.outbox().send(connection, "mail", null, new byte[0]));
            running.await();

            post.close();

            assertThat(warehouseDb.effects()).containsExactly("mailed");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void aPortInUse_isRefused_andNothingStaysOpen(String scheme) {
        try (Coordkit warehouse = warehouse(scheme).open()) {
            CoordkitSetup second =
                    Coordkit.on(shopDb.pool).serve(STOCK, Bookshop.stock()).asksNobody();

            assertThatThrownBy(listening(second, scheme, "shop", warehouse.port())::open)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("Cannot listen on", Integer.toString(warehouse.port()));
            Patiently.await(
                    "the return of all connections",
                    MAX_WAIT,
                    () -> shopDb.pool.getHikariPoolMXBean().getActiveConnections() == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void aServer_keepsTheJvmAlive_untilItsClose(String scheme) throws InterruptedException {
        ThreadGroup ofKit = new ThreadGroup("of-kit");
        Coordkit warehouse = Bookshop.openIn(ofKit, warehouse(scheme));
        try (warehouse) {
            assertThat(keepsAlive(ofKit)).isTrue();
        }
        Patiently.await("the end of the server's threads", MAX_WAIT, () -> !keepsAlive(ofKit));
    }

    private static boolean keepsAlive(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !thread.isDaemon() && group.equals(thread.getThreadGroup()));
    }
}
