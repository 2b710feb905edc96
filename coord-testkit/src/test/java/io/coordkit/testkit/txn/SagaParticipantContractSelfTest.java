package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.ContractRun;
import io.coordkit.txn.ParticipantType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its own rule about the participants of sagas fail. Without a fault, all rules pass. */
class SagaParticipantContractSelfTest {
    private static final JdbcConnectionPool POOL = JdbcConnectionPool.create("jdbc:h2:mem:saga-participants", "sa", "");

    private static ToySagaParticipant.Fault fault = ToySagaParticipant.Fault.NONE;

    @AfterAll
    static void dropDatabase() {
        POOL.dispose();
    }

    @ParameterizedTest
    @EnumSource(ToySagaParticipant.Fault.class)
    void eachFaultIsDetectedByItsOwnRule(ToySagaParticipant.Fault planted) {
        fault = planted;
        if (planted == ToySagaParticipant.Fault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            Set<String> rule = Set.of(planted.name().substring(0, planted.name().indexOf('_')));
            assertThat(ContractRun.brokenRules(Broken.class, "", rule)).isEqualTo(rule);
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends SagaParticipantContract {
        private final Map<String, ToySagaParticipant.Row> rows = new ConcurrentHashMap<>();

        @Override
        protected DataSource database() {
            return POOL;
        }

        @Override
        protected SagaEndpoint openParticipant(ParticipantType<String, byte[]> type) {
            return new ToySagaParticipant(this, rows, fault);
        }
    }
}
