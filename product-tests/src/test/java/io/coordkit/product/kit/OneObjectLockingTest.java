package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.lock.Hold;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link CoordkitSetup#locking}. */
class OneObjectLockingTest {
    private final Bookshop db = new Bookshop(Database.H2);

    @AfterEach
    void closeDatabase() {
        db.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTry_holdsTheKitsLock_andIsRefusedWhileThatIsBusy(boolean inAnotherStore) throws Exception {
        TccSteps<String, String> steps = TccSteps.of(
                (step, book) -> Bookshop.note(
                        step.connection(),
                        Long.toString(step.hold("book:" + book).token())),
                (step, book, token) -> {},
                (step, book, token) -> {});
        CoordkitSetup setup = Coordkit.on(db.pool)
                .locking(STOCK, Duration.ZERO, book -> List.of("book:" + book))
                .participant(STOCK, steps);
        if (inAnotherStore) {
            setup.set("coordkit.locks.uri", "memory:" + UUID.randomUUID());
        }
        try (Coordkit kit = setup.open()) {
            String token = order(kit, "order-1").orElseThrow();
            try (Hold later = kit.locks().mutex("book:atlas").acquire(MAX_WAIT)) {
                assertThat(later.token()).isGreaterThan(Long.parseLong(token));
                assertThatThrownBy(order(kit, "order-2")::orElseThrow).hasMessageContainingAll("busy", "book:atlas");
            }
            assertThat(db.effects()).containsExactly(token);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConfirm_namesItsLocks_unlessOnlyTriesAreLocked(boolean onlyTries) throws Exception {
        List<String> named = new CopyOnWriteArrayList<>();
        Function<String, List<String>> names = book -> {
            named.add(book);
            return List.of(book);
        };
        CoordkitSetup setup = Coordkit.on(db.pool).participant(STOCK, Bookshop.stock());
        try (Coordkit kit = (onlyTries
                        ? setup.lockingTries(STOCK, MAX_WAIT, names)
                        : setup.locking(STOCK, MAX_WAIT, names))
                .open()) {
            order(kit, "order-1").orElseThrow();
            kit.awaitIdle(MAX_WAIT);
        }

        assertThat(named).hasSize(onlyTries ? 1 : 2);
    }

    private static Outcome<String> order(Coordkit kit, String gid) throws InterruptedException {
        return kit.tcc().begin(gid).timeout(MAX_WAIT).run(tx -> tx.call(STOCK, "atlas"));
    }

    @Test
    void locksThatNoTryWouldHold_areRefused_beforeAnythingOpens() {
        assertRefused(locking(STOCK), "no TCC participant");
        assertRefused(locking(PACKER).participant(PACKER, Bookshop.packer()), "no TCC participant");
        assertRefused(
                locking(ParticipantType.of("stock", Codec.bytes())).participant(STOCK, Bookshop.stock()),
                "different types");
        assertThatThrownBy(() -> locking(STOCK).locking(STOCK, MAX_WAIT, List::of))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("declared twice");
        assertThat(db.tablesOfCoordkit()).isEmpty();
    }

    private CoordkitSetup locking(ParticipantType<?, ?> type) {
        return Coordkit.on(db.pool).locking(type, MAX_WAIT, request -> List.of("all"));
    }

    private static void assertRefused(CoordkitSetup setup, String words) {
        assertThatThrownBy(setup::open)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(words);
    }
}
