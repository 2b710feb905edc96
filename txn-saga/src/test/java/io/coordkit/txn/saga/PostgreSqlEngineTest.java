package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class PostgreSqlEngineTest extends WaitCases {
    @RegisterExtension
    static final SagaDatabase DATABASE =
            new SagaDatabase(() -> Servers.shared().postgreSql().createDatabase("saga_engine"));

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @Test
    void sagasNeedOnlyTheRightsToReadAndWrite_andAToolOnlyThatToRead() throws Exception {
        open().close();
        try (HikariDataSource writer = poolWith("SELECT, INSERT, UPDATE, DELETE");
                HikariDataSource reader = poolWith("SELECT");
                Sagas sagas = builder(writer).open().register(THREE);
                SagaAdmin admin = builder(reader).openAdmin()) {
            assertThat(sagas.start(THREE, id, "c").await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            assertThat(admin.show(id).orElseThrow().reason()).isEqualTo("The input says so");
        }
    }

    @Test
    void withoutTheTableOfWaits_onlyStepsThatWaitAreRefused() throws Exception {
        open().close();
        try (HikariDataSource pool = poolWith("SELECT, INSERT, UPDATE, DELETE");
                Sagas sagas = builder(pool).open().register(THREE)) {
            assertThatThrownBy(() -> sagas.register(CHECKOUT))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'checkout'", "R__coordkit_txn_saga_003.sql");
        }
    }

    @Test
    void aPercentSignInTheSchema_staysText() throws Exception {
        DATABASE.execute("CREATE SCHEMA \"10%sale\"");
        try (HikariDataSource pool = DATABASE.pool(it -> it.setConnectionInitSql("SET search_path = \"10%sale\""));
                Sagas sagas = builder(pool).open()) {
            Saga<String> saga = Saga.named("sale", 1, Codec.text()).pivot(SagaStep.local("only", (step, input) -> {}));
            assertThat(sagas.register(saga).start(saga, id, "").await(LONG).state())
                    .isEqualTo(SagaState.COMPLETED);
        }
    }

    private static HikariDataSource poolWith(String rights) throws SQLException {
        String role = "saga_" + UUID.randomUUID().toString().substring(0, 8);
        DATABASE.execute(
                "CREATE ROLE " + role + "; GRANT " + rights + " ON coordkit_saga, coordkit_saga_process, effect TO "
                        + role + "; GRANT USAGE ON effect_n_seq TO " + role);
        return DATABASE.pool(pool -> pool.setConnectionInitSql("SET ROLE " + role));
    }
}
