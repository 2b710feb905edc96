package io.coordkit.txn.tcc;

import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.WorkGate;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.tcc.external.OutsideDatabase;
import io.coordkit.txn.tcc.external.PaymentSteps;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** A process closes while its retried confirm holds the guard's row, and so cannot change the notes in that row. */
@CoordkitServers
class PlannedClosesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void aCloseAfterThreeDeaths_doesNotStopTheBranch() {
        String url = Servers.shared()
                .postgreSql()
                .createDatabase("closes_" + UUID.randomUUID().toString().substring(0, 8));
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        try (HikariDataSource pool = OutsideDatabase.open(url, 3);
                GuardedParticipant heir = open(pool, () -> {})) {
            BranchCalls.begin(heir, "order", TRY, 1).join();
            byte[] notes = "runner a\nrunner b\nrunner c".getBytes(StandardCharsets.UTF_8);
            Jdbi.create(pool).useHandle(sql -> sql.execute("UPDATE coordkit_tcc_guard SET notes = ?", (Object) notes));

            try (HikariDataSource own = OutsideDatabase.open(url, 4)) {
                long closeBegan;
                try (GuardedParticipant closing = open(own, () -> {
                    begun.complete(true);
                    resume.join();
                })) {
                    var _ = BranchCalls.begin(closing, "order", CONFIRM, 2);
                    Patiently.await("the confirm", LONG, begun::isDone);
                    closeBegan = System.nanoTime();
                    WorkGate.close(WorkGate.of(List.of(closing)), Duration.ZERO);
                }
                // A close waits up to 1 s for its write. Only after that does the write continue in the background.
                if (System.nanoTime() - closeBegan >= Duration.ofSeconds(1).toNanos()) {
                    Patiently.await("the close is stored", LONG, () -> hasStoredClose(pool));
                }
            } finally {
                resume.complete(true);
            }

            assertThat(BranchCalls.begin(heir, "order", CONFIRM, 3).join()).isEqualTo("done");
            assertThat(((StoredBranch) heir.admin().show("order/1").orElseThrow()).notes().runners)
                    .as("the deaths, and the heir")
                    .hasSize(4)
                    .contains("a", "b", "c");
        }
    }

    private static boolean hasStoredClose(DataSource pool) {
        return !Jdbi.create(pool)
                .withHandle(sql -> sql.select("SELECT process FROM coordkit_tcc_closed")
                        .mapTo(String.class)
                        .list())
                .isEmpty();
    }

    private static GuardedParticipant open(DataSource pool, Runnable confirm) {
        TccSteps.End<String, String> end = (step, order, id) -> confirm.run();
        return GuardedParticipant.on(pool, PaymentSteps.TYPE, TccSteps.of((step, order) -> "id", end, end))
                .asksNobody()
                .open();
    }
}
