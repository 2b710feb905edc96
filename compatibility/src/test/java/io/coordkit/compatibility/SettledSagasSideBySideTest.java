package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process of release 3 would retry a resolved call with its old key. So it must leave that saga alone. */
@Tag("compatibility")
class SettledSagasSideBySideTest {

    @Test
    void releasedProcess_continuesAStoppedSagaAfterARetry_butNoneWithANewKey(@TempDir Path folder) throws Exception {
        String url = Database.POSTGRESQL.createUrl();
        try (HikariDataSource database = Application.pool(url)) {
            Effects.createTable(database);
            Effects effects = new Effects(database);
            Saga<String> failing = Application.saga(effects, Stalls.ON);
            List<String> ids = List.of("settled", "stopped", "retried");
            try (Sagas before = Application.open(database).register(failing)) {
                for (String id : ids) {
                    assertThat(before.start(failing, id, "")
                                    .await(Backlog.MAX_WAIT)
                                    .needsAttention())
                            .isTrue();
                    assertThat(before.admin().stop(id, show(before, id).revision(), "ann", "to check"))
                            .isTrue();
                }
            }
            // A count that changes no call must not keep the released process from its work.
            Database.execute(database, "UPDATE coordkit_saga SET steps = 'charge:OPd1:' WHERE id = 'retried'");
            try (Sagas current = Application.open(database);
                    ChildJvm released = ChildJvm.startOn(
                            Released.classPath(Released.THIRD), Application.class, folder.resolve("output"), url)) {
                SagaAdmin admin = current.admin();
                assertThat(admin.settle("settled", show(current, "settled").revision(), false, "ann", "undone"))
                        .isTrue();
                assertThat(admin.retry("retried", show(current, "retried").revision(), "ann", "repaired"))
                        .isTrue();

                assertCompletes(current, "retried");
                assertThat(effects.of("retried")).as("keys").hasSize(1);
                assertThat(show(current, "settled").nextAttempt()).isPresent();
                assertThat(admin.versions().get(0).withoutProcess()).isOne();

                current.register(Application.saga(effects, Stalls.OFF));
                assertCompletes(current, "settled");
                assertThat(effects.of("settled")).as("keys").hasSize(2);
                assertThat(show(current, "stopped").needsAttention()).isTrue();
                assertThat(released.isAlive()).isTrue();
            }
        }
    }

    private static SagaDetails show(Sagas sagas, String id) {
        return sagas.admin().show(id).orElseThrow();
    }

    private static void assertCompletes(Sagas sagas, String id) throws InterruptedException {
        assertThat(sagas.find(id).orElseThrow().await(Backlog.MAX_WAIT).state()).isEqualTo(SagaState.COMPLETED);
    }

    /** Runs sagas until its input ends. The argument is a JDBC URL. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            DataSource database = pool(arguments[0]);
            open(database).register(saga(new Effects(database), Stalls.OFF));
            System.exit(System.in.read());
        }

        static HikariDataSource pool(String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(1);
            return pool;
        }

        static Sagas open(DataSource database) {
            return SqlSagas.builder(database)
                    .pollInterval(Backlog.POLL)
                    .maxAttempts(1)
                    .open();
        }

        static Saga<String> saga(Effects effects, Stalls stalls) {
            return Saga.named("order", 1, Codec.text())
                    .pivot(SagaStep.outside("charge", KeyGuarantee.repeatsAnswers(Backlog.MEMORY), (step, input) -> {
                        effects.addOnce(step.key(), step.sagaId(), "charge");
                        stalls.failIf(true);
                    }));
        }
    }
}
