package io.coordkit.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Coordkit itself does not use the deprecated classes of this package, but a program for a release may. */
class ReleasedCoordinatorTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private static final class OwnBuilder extends CoordinatorBuilder<OwnBuilder> {
        @Override
        protected OwnBuilder self() {
            return this;
        }
    }

    @Test
    void deprecatedClasses_runATransactionByItsTerms(@TempDir Path folder) throws Exception {
        List<Operation> calls = new CopyOnWriteArrayList<>();
        OwnBuilder builder = new OwnBuilder().lease(LONG).callTimeout(LONG).participant("stock", call -> {
            calls.add(call.operation());
            return CompletableFuture.completedStage(new BranchReply.Done());
        });
        try (TxnLog log = FileTxnLog.open(folder);
                CoordinatedService service =
                        new CoordinatedService(builder.log(log).build()) {}) {
            Coordinator coordinator = service.coordinator();
            Enlistment branches = new Enlistment("order-1", coordinator.participants());
            branches.enlist("stock", new byte[0]);
            Start start = coordinator.start(Terms.DEFAULTS.withTimeout(LONG).withPatience(LONG.multipliedBy(2)));

            Outcome<String> outcome = coordinator.run("order-1", start, branches.end(), "paid");

            assertThat(start.terms()).isEqualTo(new Terms(LONG, LONG.multipliedBy(2), List.of(Operation.TRY)));
            assertThat(outcome).isEqualTo(new Outcome.Committed<>("order-1", "paid"));
            assertThat(calls).containsExactly(Operation.TRY, Operation.CONFIRM);
            assertThat(service.outcome("order-1")).isPresent();
        }
    }
}
