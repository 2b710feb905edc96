package io.coordkit.tenants;

import static io.coordkit.tenants.TenantDatabase.MAX_WAIT;
import static io.coordkit.tenants.TenantDatabase.TENANTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.tenants.TenantDatabase.Guest;
import io.coordkit.tenants.TenantDatabase.Separation;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Tcc;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The hook as a bean, with each usual way to keep tenants apart. */
@Tag("one-boot")
@Tag("extended")
class HookBeanTest {
    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("unchecked")
    void eachStep_hasTheTenantOfItsRequest_alsoIfAnotherApplicationRecoversIt(Separation separation) throws Exception {
        try (TenantDatabase database = new TenantDatabase(separation)) {
            try (var first = Hotel.start(database)) {
                first.getBean(Hotel.Bookings.class).letFail("confirm", "cancel", "capture", "recall", "mail");
                for (String tenant : TENANTS) {
                    commitAndAbort(first.getBean(Tcc.class), new Guest(tenant));
                    first.getBean(Sagas.class).start(first.getBean(Saga.class), tenant, new Guest(tenant));
                }
                Patiently.await(
                        "the sagas have acted",
                        MAX_WAIT,
                        () -> database.bookings().size() == 12);
            }
            database.assertBookings("stay", "ask", "authorize", "pack", "pay", "call");

            try (var second = Hotel.start(database)) {
                second.getBean(Coordkit.class).awaitIdle(MAX_WAIT);
            }
            database.assertBookings(
                    "stay",
                    "ask",
                    "authorize",
                    "pack",
                    "pay",
                    "call",
                    "confirm",
                    "cancel",
                    "capture",
                    "unpack",
                    "refund",
                    "recall",
                    "mail");
        }
    }

    private static void commitAndAbort(Tcc tcc, Guest guest) throws InterruptedException {
        tcc.begin("stay-" + guest.tenant())
                .timeout(MAX_WAIT)
                .run(tx -> {
                    tx.enlist(Hotel.ROOMS, guest);
                    return tx.enlist(Hotel.CARD, guest);
                })
                .orElseThrow();
        assertThatThrownBy(() -> tcc.begin("ask-" + guest.tenant())
                        .timeout(MAX_WAIT)
                        .run(tx -> {
                            tx.call(Hotel.ROOMS, guest);
                            throw new IllegalStateException("too expensive");
                        }))
                .hasMessage("too expensive");
    }

    /** Only Hibernate knows the schema here, so a reserved connection of the bare pool would have the wrong one. */
    @Test
    void stepWithoutEntities_waitsForHibernatesConnection_ifThePoolIsExhausted() throws Exception {
        try (TenantDatabase database = new TenantDatabase(Separation.SCHEMAS);
                var hotel = Hotel.start(database)) {
            JdbcTemplate jdbc = hotel.getBean(JdbcTemplate.class);
            Saga<Guest> plain = Saga.named("plain", 1, Guest.CODEC)
                    .pivot(SagaStep.<Guest>local(
                            "note", (step, guest) -> jdbc.update("INSERT INTO booking (id) VALUES ('note')")));
            Sagas sagas = hotel.getBean(Sagas.class);
            sagas.register(plain);

            database.withoutConnections(() -> sagas.start(plain, "note", new Guest("north")))
                    .await(MAX_WAIT);

            assertThat(database.bookings()).containsExactly("north has note");

            database.withoutConnections(() -> CompletableFuture.runAsync(
                            () -> {
                                TenantsExample.TENANT.set("south");
                                assertThatNoException()
                                        .isThrownBy(() -> hotel.getBean(Tcc.class)
                                                .begin("order")
                                                .timeout(MAX_WAIT)
                                                .run(
                                                        tx -> "order",
                                                        (connection, id) -> jdbc.update(
                                                                "INSERT INTO booking (id) VALUES (?)", id)));
                            },
                            task -> new Thread(task).start()))
                    .join();

            assertThat(database.bookings()).as("own writes").contains("south has order");
        }
    }
}
