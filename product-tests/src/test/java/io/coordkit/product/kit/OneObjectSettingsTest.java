package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.outbox.Outbox;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The settings of {@link Coordkit#on}, and the mistakes that it rejects. */
class OneObjectSettingsTest {
    private static final HttpAccess ACCESS = HttpAccess.secret("a-secret-that-no-message-shows");
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("localhost", 0);
    private static final String URL = "http://localhost:1";

    private final Bookshop shop = new Bookshop(Database.H2);
    private final String name = "n" + UUID.randomUUID().toString().replace("-", "");

    @AfterEach
    void closeDatabase() {
        shop.close();
    }

    @Test
    void oneLine_movesTheLocksToRedis() throws Exception {
        String redis = Servers.shared().redis().uri();
        try (Coordkit kit =
                        Coordkit.on(shop.pool).set("coordkit.locks.uri", redis).open();
                Hold hold = kit.locks().mutex(name).acquire(MAX_WAIT);
                LockClient other = Locks.open(redis)) {
            assertThat(other.mutex(hold.name()).tryAcquire()).isEmpty();
            assertThat(shop.tablesOfCoordkit()).isEmpty();
        }
    }

    @Test
    void theOlderKeyOfTheLog_alsoReplacesTheDefault() {
        try (Bookshop other = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(shop.pool)
                        .set("coordkit.tcc.jdbc-url", other.pool.getJdbcUrl())
                        .open()) {
            assertThat(kit.tcc().unfinished(1)).isEmpty();
            assertThat(other.tablesOfCoordkit()).contains("coordkit_txn_log");
            assertThat(shop.tablesOfCoordkit()).isEmpty();
        }
    }

    private long nextId(String... store) {
        CoordkitSetup setup = Coordkit.on(shop.pool);
        Stream.of(store).forEach(uri -> setup.set("coordkit.ids." + name + ".store", uri));
        try (Coordkit kit = setup.open()) {
            return kit.ids(name).next();
        }
    }

    @Test
    void idsThatMoveToRedis_continueAboveThoseOfTheDatabase() {
        long before = nextId();

        assertThat(nextId(Servers.shared().redis().uri())).isGreaterThan(before);
    }

    @Test
    void idsThatMoveToEtcd_areRefusedIfTheyWouldRepeat() {
        String etcd = "etcd://" + Servers.shared().etcd().address();
        try (Bookshop fresh = new Bookshop(Database.H2);
                Coordkit kit = Coordkit.on(fresh.pool)
                        .set("coordkit.ids." + name + "-new.store", etcd)
                        .open()) {
            assertThat(kit.ids(name + "-new").next()).isOne();
            assertThat(fresh.tablesOfCoordkit()).isEmpty();
        }
        assertThat(nextId()).isOne();

        assertThatThrownBy(() -> nextId(etcd))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("would repeat", "docs/reference/ids.md");

        try (Client client =
                Client.builder().endpoints(etcd.replace("etcd:", "http:")).build()) {
            String last = Jdbi.create(shop.pool)
                    .withHandle(db -> db.select("SELECT max_id FROM id_generator")
                            .mapTo(String.class)
                            .one());
            client.getKVClient()
                    .put(ByteSequence.from("ck/ids/r/" + name, UTF_8), ByteSequence.from(last, UTF_8))
                    .join();

            assertThat(nextId(etcd)).isEqualTo(Long.parseLong(last) + 1);
        }
    }

    @Test
    void idsThatMoveFromLeafsTable_continueAboveIt() {
        String etcd = "etcd://" + Servers.shared().etcd().address();
        try (Coordkit kit = Coordkit.on(shop.pool)
                .set("coordkit.ids." + name + ".table", "leaf-alloc")
                .open()) {
            kit.ids(name).fill(new long[5_000]);
        }
        assertThat(nextId(etcd)).as("a new counter").isEqualTo(5_001);

        setLeafsNextId(9_501);
        assertThat(nextId(etcd)).as("an existing counter").isEqualTo(9_501);

        for (long next : new long[] {5_000_000_001L, 9_000_000_001L}) {
            setLeafsNextId(next);
            try (Coordkit kit = Coordkit.on(shop.pool)
                    .set(
                            "coordkit.ids." + name + ".store",
                            Servers.shared().redis().uri())
                    .set("coordkit.ids." + name + ".floor", etcd)
                    .open()) {
                assertThat(kit.ids(name).next()).isBetween(next, next + 2_000_000);
            }
        }
        assertThat(nextId(shop.pool.getJdbcUrl())).as("the same database").isEqualTo(9_000_000_001L);
    }

    private void setLeafsNextId(long next) {
        Jdbi.create(shop.pool).useHandle(db -> db.execute("UPDATE leaf_alloc SET max_id = ?", next));
    }

    @Test
    void theSchemaOfAllParts_alsoHoldsForGuardsAndLaterParts() throws Exception {
        Jdbi.create(shop.pool).useHandle(db -> db.execute("CREATE SCHEMA KIT"));
        try (Coordkit kit = Coordkit.on(shop.pool)
                .set("coordkit.schema", "KIT")
                .participant(STOCK, Bookshop.stock())
                .participant(Bookshop.PACKER, Bookshop.packer())
                .open()) {
            kit.tcc()
                    .begin("order-" + kit.ids("order").next())
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"))
                    .orElseThrow();
            kit.inbox("mail").once("1", connection -> Bookshop.note(connection, "mailed"));

            assertThat(shop.tablesOfCoordkit()).isEmpty();
        }
    }

    private CoordkitSetup service(String serviceName) {
        return Coordkit.on(shop.pool).name(serviceName).participant(STOCK, Bookshop.stock());
    }

    @Test
    void aSecondServiceOnOneLog_isRefused_andEachRemedyWorks() {
        service("default").open().close();
        service("orders").open().close();
        service("orders").open().close();

        assertThatThrownBy(service("default")::open).hasMessageContaining("call name(\"orders\")");
        String refusal = assertThatThrownBy(service("billing")::open)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'billing'", "belongs to 'orders'")
                .actual()
                .toString();

        Jdbi.create(shop.pool).useHandle(db -> db.execute("CREATE SCHEMA BILLING"));
        service("billing").set("coordkit.schema", "BILLING").open().close();

        Jdbi.create(shop.pool).useHandle(db -> db.execute(refusal.substring(refusal.indexOf("DELETE"))));
        service("shop").open().close();
    }

    @Test
    void theHomeOfTcc_doesNotClaimTheLogOfTwoPhaseCommit() {
        for (String home : List.of("ORDERS", "BILLING")) {
            Jdbi.create(shop.pool).useHandle(db -> db.execute("CREATE SCHEMA " + home));
            try (Coordkit kit = Coordkit.on(shop.pool)
                    .set("coordkit.tcc.home", home)
                    .set("coordkit.tcc.schema", home)
                    .open()) {
                kit.twoPhase().resolve(home);
                assertThat(kit.twoPhase().outcome("ORDERS")).isPresent();
            }
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                mistake(
                        "asks(name, url, access)",
                        setup -> setup.serve(STOCK, Bookshop.stock()).listen(ANY_PORT, ACCESS)),
                mistake(
                        "but not both",
                        setup -> setup.serve(STOCK, Bookshop.stock())
                                .asks("shop", URL, ACCESS)
                                .asksNobody()
                                .listen(ANY_PORT, ACCESS)),
                mistake(
                        "Call listen",
                        setup -> setup.serve(STOCK, Bookshop.stock()).asksNobody()),
                mistake("serves no participant", setup -> setup.asks("shop", URL, ACCESS)),
                mistake(
                        "declared twice",
                        setup -> setup.participant(STOCK, Bookshop.stock()).participant(STOCK, URL, ACCESS)),
                mistake(
                        "declared twice",
                        setup -> setup.destination("mail", URL, ACCESS).destination("mail", message -> {})),
                mistake(
                        "different steps",
                        setup -> setup.participant(STOCK, Bookshop.stock()).serve(STOCK, Bookshop.stock())),
                mistake(
                        "also set coordkit.ids.shop.order.type",
                        setup -> setup.set("coordkit.ids.shop.order.step", "5")),
                mistake(
                        "Unknown setting coordkit.ids.b.steps",
                        setup -> setup.set("coordkit.ids.a.type", "segment").set("coordkit.ids.b.steps", "5")),
                mistake(
                        "a database cannot have a dot",
                        setup -> setup.set("coordkit.two-phase.databases.shop.eu.jdbc-url", "jdbc:h2:mem:")),
                mistake(
                        "Unknown setting coordkit.tcc.participants.stock.url",
                        setup -> setup.set("coordkit.tcc.participants.stock.url", URL)),
                mistake(
                        "Unknown setting coordkit.outbox.destinations.mail.secret",
                        setup -> setup.set("coordkit.outbox.destinations.mail.secret", "no-message-shows")),
                mistake("unknown kind", setup -> setup.participant(STOCK, new ParticipantSteps<>() {})),
                mistake("must begin with coordkit.", setup -> setup.set("locks.uri", "memory:x")),
                mistake("did you mean coordkit.locks.uri?", setup -> setup.set("coordkit.lock.uri", "memory:x")),
                mistake("did you mean coordkit.locks.ttl?", setup -> setup.set("coordkit.locks.tll", "5s")),
                mistake(
                        "did you mean coordkit.participants.threads?",
                        setup -> setup.set("coordkit.participants.thread", "2")),
                mistake("coordkit.locks.uri must be set", setup -> setup.set("coordkit.locks.uri", " ")),
                mistake(
                        "Both name the transaction log",
                        setup -> setup.name("shop").set("coordkit.tcc.home", "other")),
                mistake(
                        "the code declares that too",
                        setup -> setup.participant(STOCK, URL, ACCESS).set("coordkit.tcc.participants.stock", URL)),
                mistake("[stock] cannot ask this service", setup -> setup.participant(STOCK, URL, ACCESS)),
                mistake("listen(address, access)", setup -> setup.set("coordkit.two-phase.participants.stock", URL)),
                mistake(
                        "coordkit.require-server=false",
                        setup -> setup.settings(CoordkitConfig.fromMap(
                                        Map.of("coordkit.tcc.participants.stock", "app:stock"))
                                .withClients(Map.of("stock", HttpEndpoints.participant(URI.create(URL), ACCESS))))),
                mistake(
                        "has an access of its own",
                        setup -> setup.participant(STOCK, URL, ACCESS)
                                .set("coordkit.tcc.endpoints.secret", "a-secret-that-no-message-shows")));
    }

    private static Arguments mistake(String remedy, UnaryOperator<CoordkitSetup> declare) {
        return argumentSet(remedy, remedy, declare);
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistake_isRefusedAtTheStart_withItsRemedy(String remedy, UnaryOperator<CoordkitSetup> declare) {
        assertThatThrownBy(() -> declare.apply(Coordkit.on(shop.pool)).open().close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("no-message-shows");
    }

    @Test
    void namesOfParticipantsAndDestinations_mayHaveDots() throws Exception {
        CompletableFuture<String> arrived = new CompletableFuture<>();
        try (Coordkit receiver = Coordkit.on(shop.pool)
                        .serveAsync(
                                "shop.orders",
                                message -> CompletableFuture.supplyAsync(() -> arrived.complete(message.destination())))
                        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), HttpAccess.open())
                        .open();
                Coordkit kit = Coordkit.on(shop.pool)
                        .participant(ParticipantType.of("eu.stock", Codec.text()), url(receiver), ACCESS)
                        .destination("eu.mail", url(receiver), ACCESS)
                        .set("coordkit.require-server", "false")
                        .set("coordkit.tcc.participants.eu.payments", url(receiver))
                        .set("coordkit.sagas.participants.eu.payments", url(receiver))
                        .set("coordkit.two-phase.participants.eu.payments", url(receiver))
                        .set("coordkit.outbox.destinations.shop", url(receiver))
                        .set("coordkit.outbox.destinations.shop.orders", url(receiver))
                        .open()) {
            Outbox outbox = kit.outbox();
            outbox.inTransaction(connection -> outbox.send("shop.orders", null, new byte[0]));
            assertThat(arrived).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("shop.orders");
        }
    }

    private static String url(Coordkit kit) {
        return "http://127.0.0.1:" + kit.port();
    }

    @Test
    void aSetup_opensOneKit_andHasNoneBefore() {
        CoordkitSetup setup = Coordkit.on(shop.pool);
        assertThatThrownBy(setup::kit).hasMessageContaining("not open");
        try (Coordkit kit = setup.open()) {
            assertThat(setup.kit()).isSameAs(kit);
            assertThatThrownBy(setup::open).hasMessageContaining("already");
            assertThatThrownBy(() -> setup.name("late")).hasMessageContaining("already");
        }
    }
}
