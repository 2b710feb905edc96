package io.coordkit.product.rolling;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of two instances behind a layer-4 load balancer fails every try. gRPC has this test in its own module. */
@Tag("extended")
class BrokenInstanceTest {
    private final Lifetime lifetime = new Lifetime();
    private final Bookshop db = lifetime.owns(new Bookshop(Database.H2));

    @AfterEach
    void closeAll() {
        lifetime.close();
    }

    private int serve(TccSteps<String, String> steps) throws Exception {
        int port = FreePort.find();
        lifetime.owns(Transport.HTTP.serve(
                port,
                STOCK.name(),
                lifetime.owns(GuardedParticipant.on(db.pool, STOCK, steps)
                        .asksNobody()
                        .open())));
        return port;
    }

    @Test
    void aFailedTry_isRetriedAtTheOtherInstance_overHttp(@TempDir Path folder) throws Exception {
        int healthy = serve(Bookshop.stock());
        AtomicInteger failures = new AtomicInteger();
        int broken = serve(TccSteps.of(
                (step, book) -> {
                    failures.incrementAndGet();
                    throw new IllegalStateException("no price list");
                },
                (step, book, reserved) -> {},
                (step, book, reserved) -> {}));
        HaProxy proxy = lifetime.owns(HaProxy.start(folder, HaProxy.Mode.TCP, List.of(broken, healthy)));
        proxy.drain(healthy);
        Coordkit shop = lifetime.owns(Coordkit.on(db.pool)
                .participant(STOCK, Transport.HTTP.url(proxy.port()), Transport.HTTP.access())
                .listen(Transport.address(0), Transport.HTTP.access())
                .open());

        CompletableFuture<Outcome<String>> order =
                CompletableFuture.supplyAsync(() -> sell(shop), task -> new Thread(task).start());
        Patiently.await("a failed try", MAX_WAIT, () -> failures.get() > 0);
        proxy.ready(healthy);

        assertThat(order.join()).isInstanceOf(Outcome.Committed.class);
    }

    private static Outcome<String> sell(Coordkit shop) {
        try {
            return shop.tcc().begin("atlas").timeout(MAX_WAIT).run(tx -> tx.call(STOCK, "atlas"));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
