package io.coordkit.txn.tcc;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The cancels for which the guard must read the row: those after a takeover, and those of a participant with a hook. */
class TccGuardTest {
    @AutoClose
    private final ListedStock stock =
            new ListedStock("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0").withTables();

    @Test
    void cancelByAnotherCoordinator_givesTheReservationBackOnce() {
        try (GuardedParticipant participant = open(HookRunner.NONE)) {
            assertThat(call(participant, "order", TRY, 1)).isEqualTo("done");

            assertThat(call(participant, "order", CANCEL, 2)).isEqualTo("done");
            assertThat(stock.reserved()).isZero();

            assertThat(call(participant, "order", CANCEL, 3)).isEqualTo("done");
            assertThat(call(participant, "order", CONFIRM, 3)).isEqualTo("WRONG_STATE");
            assertThat(stock.reserved()).isZero();
        }
    }

    @Test
    void hook_surroundsOnlyTheCancelThatGivesAReservationBack() {
        List<String> hooked = new CopyOnWriteArrayList<>();
        try (GuardedParticipant participant = open(HookRunner.of((call, work) -> {
            hooked.add(call.id());
            work.run();
        }))) {
            assertThat(call(participant, "tried", TRY, 2)).isEqualTo("done");
            hooked.clear();

            assertThat(call(participant, "tried", CANCEL, 1)).isEqualTo("STALE_EPOCH");
            for (String gid : List.of("untried", "tried", "tried")) {
                assertThat(call(participant, gid, CANCEL, 2)).isEqualTo("done");
            }
        }

        assertThat(hooked).containsExactly("tried");
        assertThat(stock.reserved()).isZero();
    }

    private GuardedParticipant open(HookRunner hook) {
        PartContext context =
                new PartSettings(new ServiceBuilder(null).hook(hook).build()).context();
        return GuardedParticipant.on(stock.pool, ListedStock.TYPE, stock)
                .asksNobody()
                .open(context);
    }

    /** Each epoch has a coordinator of its own. */
    private static String call(GuardedParticipant participant, String gid, Operation operation, int epoch) {
        var origin = new TxnOrigin("orders", "pod-" + epoch + "/1", epoch, Instant.parse("2200-01-01T00:00:00Z"));
        var call = new BranchCall(gid, "1", "stock", operation, 1, origin, Payload.of("book".getBytes(UTF_8)), "");
        return BranchCalls.begin(participant, call).join();
    }
}
