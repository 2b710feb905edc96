package io.coordkit.spring;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Names the property that would create a missing bean of Coordkit. Spring's own advice is to define the bean. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingPartFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
    private static final String SAGAS = "coordkit.sagas.database";
    private static final String OUTBOX = "coordkit.outbox.database";
    private static final Map<Class<?>, String> KEYS = Map.of(
            LockClient.class, "coordkit.locks.uri",
            Tcc.class, "coordkit.tcc.log",
            TwoPhase.class, "coordkit.two-phase.log",
            Sagas.class, SAGAS,
            SagaAdmin.class, SAGAS,
            Outbox.class, OUTBOX,
            OutboxAdmin.class, OUTBOX,
            Inbox.class, OUTBOX);

    private final Environment environment;

    MissingPartFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
        Class<?> type = cause.getBeanType();
        if (type == null
                || cause.getNumberOfBeansFound() > 0
                || "false".equalsIgnoreCase(environment.getProperty("coordkit.enabled"))) {
            return null;
        }
        return remedy(type)
                .map(action -> new FailureAnalysis(String.valueOf(rootFailure.getMessage()), action, cause))
                .orElse(null);
    }

    /** Empty if the bean is missing for another reason. */
    private Optional<String> remedy(Class<?> type) {
        if (type == IdGenerator.class) {
            return Optional.of("Set coordkit.ids.<tag>.type and the store of that tag. The tag is the bean's qualifier."
                    + " These tags have properties: " + SettingSource.tags(environment));
        }
        return Optional.ofNullable(KEYS.get(type))
                .filter(key -> !environment.containsProperty(key))
                .map(key -> "Set " + key + ", so that Coordkit creates the bean " + type.getSimpleName()
                        + ". For the application's DataSource, write " + key + "=app:database");
    }
}
