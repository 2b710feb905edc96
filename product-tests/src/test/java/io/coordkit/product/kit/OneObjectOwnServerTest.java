package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.grpc.GrpcServices;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Coordkit instances on gRPC servers of the application. */
@Tag("slow")
@Tag("extended")
class OneObjectOwnServerTest {
    private static final Access ACCESS = Access.secret("the-secret-of-both-services");

    private final Lifetime lifetime = new Lifetime();
    private final Bookshop shopDb = lifetime.owns(new Bookshop(Database.H2));
    private final Bookshop warehouseDb = lifetime.owns(new Bookshop(Database.H2));
    private final int shopPort = FreePort.find();

    @AfterEach
    void closeAll() {
        lifetime.close();
    }

    private Coordkit open(CoordkitSetup setup) {
        return lifetime.owns(setup.useOwnServer().open());
    }

    /** Returns the URL of the server. */
    private String serve(Coordkit kit, int port) throws IOException {
        ServerBuilder<?> builder = NettyServerBuilder.forAddress(new InetSocketAddress("localhost", port));
        GrpcServices.of(kit, ACCESS).forEach(builder::addService);
        Server server = builder.build().start();
        lifetime.owns(server::shutdownNow);
        return "grpc://localhost:" + server.getPort();
    }

    private CoordkitSetup warehouse() {
        return Coordkit.on(warehouseDb.pool)
                .serve(STOCK, Bookshop.stock())
                .set("coordkit.participants.reservation-ttl", "500ms")
                .asks("shop", "grpc://localhost:" + shopPort, ACCESS);
    }

    private CoordkitSetup shop(String warehouse) {
        return Coordkit.on(shopDb.pool).name("shop").participant(STOCK, warehouse, ACCESS);
    }

    @Test
    void transactionsSagasAndMessages_arrive() throws Exception {
        Saga<String> shipment = Saga.named("shipment", 1, Codec.text())
                .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));
        CoordkitSetup setup = warehouse().serve(PACKER, Bookshop.packer());
        setup.serve("mail", mail -> setup.kit().inbox("mail").once(mail.id(), db -> Bookshop.note(db, "mailed")));
        String url = serve(open(setup), 0);
        Coordkit shop =
                open(shop(url).participant(PACKER, url, ACCESS).saga(shipment).destination("mail", url, ACCESS));

        shop.tcc().begin("order-1").timeout(MAX_WAIT).run(tx -> tx.call(STOCK, "atlas"), (db, reserved) -> {
            shop.sagas().start(db, shipment, "order-1", "atlas");
            shop.outbox().send(db, "mail", null, new byte[0]);
        });
        shop.awaitIdle(MAX_WAIT);

        assertThat(warehouseDb.effects())
                .containsExactlyInAnyOrder("reserved atlas", "sold atlas", "packed atlas", "mailed");
    }

    @Test
    void aClosedKit_confirmsNothing_andItsSuccessorAsksForTheOutcome() throws Exception {
        Coordkit first = open(warehouse());
        Coordkit shop = open(shop(serve(first, 0)));
        serve(shop, shopPort);

        shop.tcc()
                .begin("order-1")
                .timeout(MAX_WAIT)
                .awaitPhase2(Duration.ofMillis(300))
                .run(tx -> {
                    tx.call(STOCK, "atlas");
                    first.close();
                    return "sold";
                });
        assertThat(shop.tcc().unfinished(10)).hasSize(1);
        assertThat(warehouseDb.effects()).containsExactly("reserved atlas");

        open(warehouse()).awaitIdle(MAX_WAIT);
        assertThat(warehouseDb.effects()).containsExactly("reserved atlas", "sold atlas");
    }

    @Test
    void aCallerWithoutTheSecret_reservesNothing() throws Exception {
        int port = URI.create(serve(open(warehouse()), 0)).getPort();
        Channel channel = new Target("localhost", port).channel(lifetime);
        TxnOrigin origin = new TxnOrigin("shop", "shop/1", 1, Instant.now().plus(MAX_WAIT));
        BranchCall call = new BranchCall("gid", "1", "stock", Operation.TRY, 1, origin, Payload.of(new byte[1]), "");

        assertThat(GrpcParticipants.endpoint(channel, Access.open(), MAX_WAIT).call(call))
                .failsWithin(MAX_WAIT)
                .withThrowableThat()
                .withMessageContaining("UNAUTHENTICATED");
        assertThat(warehouseDb.effects()).isEmpty();
    }

    @Test
    void aKitThatServesNothing_onlyAnswersInquiries() {
        Coordkit shop = open(Coordkit.on(shopDb.pool).participant(STOCK, Bookshop.stock()));

        assertThat(GrpcServices.of(shop, ACCESS))
                .map(service -> service.bindService().getServiceDescriptor().getName())
                .containsExactly("coordkit.txn.v1.Outcomes");
    }

    @Test
    void aKitWithoutUseOwnServer_hasNoServices() {
        Coordkit kit = lifetime.owns(Coordkit.on(shopDb.pool).open());

        assertThatThrownBy(() -> GrpcServices.of(kit, ACCESS))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("useOwnServer()");
    }
}
