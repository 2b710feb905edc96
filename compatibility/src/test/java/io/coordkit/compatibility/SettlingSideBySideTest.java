package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process of release 3 meets external branches on which an operator has acted. */
@Tag("compatibility")
class SettlingSideBySideTest {
    @Test
    void releasedProcess_sendsNoStoppedCall_andNoOldKey(@TempDir Path folder) throws Exception {
        String url = Database.POSTGRESQL.createUrl();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            Effects.createTable(pool);
            Effects effects = new Effects(pool);
            try (GuardedParticipant failing = CardProcess.open(pool, true);
                    GuardedParticipant current = CardProcess.open(pool, false)) {
                BranchAdmin admin = current.admin();
                Function<String, BranchDetails> show =
                        gid -> admin.show(gid + "/1").orElseThrow();
                for (String gid : List.of("stopped", "renewed", "ended", "retried")) {
                    CardProcess.send(failing, gid, Operation.TRY);
                    CardProcess.send(failing, gid, Operation.CONFIRM);
                    admin.stop(gid + "/1", show.apply(gid).revision(), "ada", "to check");
                }
                admin.settle("renewed/1", show.apply("renewed").revision(), false, "ada", "undone");
                admin.settle("ended/1", show.apply("ended").revision(), true, "ada", "captured");
                admin.retry("retried/1", show.apply("retried").revision(), "ada", "it is up");
                CardProcess.send(failing, "renewed", Operation.CONFIRM); // writes the row again
                // The released purge, as if the retention were over.
                Database.execute(
                        pool,
                        "DELETE FROM coordkit_tcc_outside WHERE gid <> 'ended' AND state <> 1 AND updated_ms < 9e15");

                Path output = folder.resolve("output");
                try (ChildJvm released = ChildJvm.startOn(
                        Released.classPath(Released.THIRD),
                        CardProcess.class,
                        output,
                        url,
                        "stopped",
                        "renewed",
                        "ended",
                        "retried")) {
                    assertThat(released.waitFor(Backlog.MAX_WAIT.multipliedBy(2)))
                            .hasValue(0);
                }

                assertThat(output)
                        .content()
                        .contains("stopped: Refused", "renewed: Failed", "ended: Done", "retried: Done");
                assertThat(CardProcess.send(current, "renewed", Operation.CONFIRM))
                        .isEqualTo("Done");
                assertThat(effects.of("renewed"))
                        .containsExactly(show.apply("renewed").keys().get("confirm 2"));
                assertThat(effects.of("retried"))
                        .containsExactly(show.apply("retried").keys().get("confirm"));
                assertThat(List.of("stopped", "ended"))
                        .allMatch(gid -> effects.of(gid).isEmpty());
                assertThat(show.apply("stopped").state()).isEqualTo("stopped");
            }
        }
    }
}
