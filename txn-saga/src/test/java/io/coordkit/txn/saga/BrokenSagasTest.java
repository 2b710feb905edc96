package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.ContractRun;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its rule fail. */
@Tag("slow")
@Tag("extended")
class BrokenSagasTest {
    private static volatile SagaFault planted = SagaFault.G1_ACCEPTS_ANOTHER_INPUT;

    @ParameterizedTest
    @EnumSource
    void eachFaultIsDetectedByItsRule(SagaFault fault) {
        planted = fault;
        Set<String> rule = Set.of(fault.name().substring(0, fault.name().indexOf('_')));
        assertThat(ContractRun.brokenRules(Broken.class, "", rule)).isEqualTo(rule);
    }

    /** Surefire does not run this class itself, because it is nested. */
    static class Broken extends SqlSagaRules {
        private final BrokenSagas engines = new BrokenSagas(planted);

        /** The tests of one rule run at the same time here, so each gets its own database. */
        @Override
        String url() {
            return Servers.shared().h2().createDatabase("broken_sagas_" + System.identityHashCode(this));
        }

        @Override
        protected Duration patience() {
            return Duration.ofSeconds(3);
        }

        @Override
        protected Sagas open(Settings settings) {
            return engines.around(super.open(engines.change(settings)));
        }
    }
}
