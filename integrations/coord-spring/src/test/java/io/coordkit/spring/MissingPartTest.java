package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.txn.Tcc;
import java.time.Clock;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** The report of a failed start names the property that creates a missing bean. */
class MissingPartTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    CoordkitAutoConfiguration.class, SagaAutoConfiguration.class, OutboxAutoConfiguration.class));

    @ParameterizedTest
    @CsvSource({
        "io.coordkit.lock.LockClient, coordkit.locks.uri",
        "io.coordkit.id.IdGenerator, coordkit.ids.<tag>.type",
        "io.coordkit.txn.Tcc, coordkit.tcc.log",
        "io.coordkit.txn.TwoPhase, coordkit.two-phase.log",
        "io.coordkit.saga.Sagas, coordkit.sagas.database",
        "io.coordkit.saga.SagaAdmin, coordkit.sagas.database",
        "io.coordkit.outbox.Outbox, coordkit.outbox.database",
        "io.coordkit.outbox.OutboxAdmin, coordkit.outbox.database",
        "io.coordkit.outbox.Inbox, coordkit.outbox.database"
    })
    void eachPart_hasItsKey(Class<?> type, String key) {
        runner.run(context -> assertThat(advice(context, type)).startsWith("Set " + key));
    }

    @Test
    void otherCauses_areLeftToSpring() {
        runner.run(context -> assertThat(advice(context, Clock.class)).startsWith("Consider"));
        runner.withPropertyValues("coordkit.enabled=false")
                .run(context -> assertThat(advice(context, Tcc.class)).startsWith("Consider"));
    }

    /** As in Spring Boot, the first analyzer with an answer wins. */
    private static String advice(ConfigurableApplicationContext context, Class<?> missing) {
        Throwable failure = catchThrowable(() -> context.getBean(missing));
        var arguments = SpringFactoriesLoader.ArgumentResolver.of(Environment.class, context.getEnvironment())
                .and(BeanFactory.class, context.getBeanFactory());
        return SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, arguments, (type, name, unusable) -> {})
                .stream()
                .filter(analyzer -> analyzer.getClass().getName().matches("io.coordkit.*|.*NoSuchBeanDefinition.*"))
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .map(analysis -> String.valueOf(analysis.getAction()))
                .findFirst()
                .orElseThrow();
    }
}
