package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application's code keeps failing. Each warning names the cause, but only one has the stack trace. */
class RepeatedFailuresTest {
    private static final String CAUSE = "a defect of the shop";
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-this-test");
    private static final List<String> ORDERS = List.of("order-1", "order-2", "order-3");
    private static final TccSteps<String, String> FAILING_CONFIRM =
            TccSteps.of((step, book) -> book, (step, book, result) -> defect(), (step, book, result) -> {});

    private final Bookshop shop = new Bookshop(Database.H2);
    private final LoggedLines log = new LoggedLines();

    @AfterEach
    void close() {
        log.close();
        shop.close();
    }

    private static void defect() {
        throw new IllegalStateException(CAUSE);
    }

    private static void order(Coordkit kit) throws InterruptedException {
        for (String gid : ORDERS) {
            kit.tcc()
                    .begin(gid)
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"))
                    .orElseThrow();
        }
    }

    private void assertOneStackTrace(String words) throws InterruptedException {
        Patiently.await(
                "three warnings and a stack trace",
                MAX_WAIT,
                () -> log.events(words).size() >= ORDERS.size()
                        && log.events(words).stream().anyMatch(line -> line.getThrowableProxy() != null));
        assertThat(log.events(words))
                .allMatch(line -> line.getFormattedMessage().contains(CAUSE))
                .filteredOn(line -> line.getThrowableProxy() != null)
                .hasSize(1);
    }

    @Test
    void confirms_afterInquiries() throws Exception {
        try (Coordkit kit = Coordkit.on(shop.pool)
                .set("coordkit.participants.reservation-ttl", "200ms")
                .participant(STOCK, FAILING_CONFIRM)
                .open()) {
            order(kit);
            assertOneStackTrace("after an inquiry failed");
        }
    }

    @Test
    void confirms_atAServer() throws Exception {
        try (Coordkit warehouse = Coordkit.on(shop.pool)
                        .serve(STOCK, FAILING_CONFIRM)
                        .asksNobody()
                        .listen(new InetSocketAddress("localhost", 0), ACCESS)
                        .open();
                Coordkit kit = Coordkit.on(shop.pool)
                        .name("shop")
                        .participant(STOCK, "http://localhost:" + warehouse.port(), ACCESS)
                        .set("coordkit.require-server", "false")
                        .open()) {
            order(kit);
            assertOneStackTrace("Its coordinator repeats the call");
        }
    }

    @Test
    void steps_andTheHookAfterThem() throws Exception {
        Saga<String> saga = Saga.named("ship", 1, Codec.text()).then(SagaStep.local("pack", (step, in) -> defect()));
        try (Coordkit kit = Coordkit.on(shop.pool)
                .saga(saga)
                .hook((call, work) -> {
                    work.run();
                    defect();
                })
                .open()) {
            ORDERS.forEach(id -> kit.sagas().start(saga, id, "atlas"));
            assertOneStackTrace("the call has failed");
            assertOneStackTrace("The hook has failed after");
        }
    }

    @Test
    void anObserver_getsOneWarningForAllEvents() {
        CoordObserver failing = event -> defect();
        CoordObserver guarded = failing.guarded();

        ORDERS.forEach(gid -> guarded.on(new CoordEvent.TxnBegan(gid, 1)));

        assertThat(log.events("The observer failed")).hasSize(1);
    }
}
