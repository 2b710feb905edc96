package io.coordkit.spring;

import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;

/**
 * Runs Flyway, Liquibase and Spring's SQL scripts before a bean is created that may create Coordkit's tables. Flyway
 * rejects a schema that is not empty, or skips the first migration.
 *
 * <p>A migration may itself need locks or IDs. With a declared dependency, such an application would not start. So this
 * class requests the migrations itself, and continues without them if that leads to a cycle.
 *
 * <p>Without {@link AopInfrastructureBean}, Spring would create all advisors, and their beans, too early. Thread-safe.
 */
final class MigrationsFirst implements InstantiationAwareBeanPostProcessor, AopInfrastructureBean {
    /** The name of a bean that depends on all that initializes databases. */
    static final String INITIALIZED = "coordkitDatabaseInitialized";

    private static final Logger log = LoggerFactory.getLogger(MigrationsFirst.class);
    private static final List<Class<?>> WITH_TABLES = List.of(
            Coordkit.class,
            LockClient.class,
            SqlFence.class,
            IdGenerator.class,
            RangeAllocator.class,
            WorkerLeaseSource.class,
            TxnService.class,
            TxnLog.class,
            BranchEndpoint.class,
            Outbox.class,
            Sagas.class,
            SagaEndpoint.class);

    private final BeanFactory beans;

    MigrationsFirst(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        if (WITH_TABLES.stream().anyMatch(each -> each.isAssignableFrom(type))) {
            try {
                beans.getBean(INITIALIZED);
            } catch (BeanCreationException e) {
                if (!e.contains(BeanCurrentlyInCreationException.class)) {
                    throw e;
                }
                log.warn(
                        "The initialization of the database needs the bean '{}', so that bean is created first. If it"
                                + " creates tables in an empty schema, set spring.flyway.baseline-version=0 together with"
                                + " baseline-on-migrate",
                        name);
            }
        }
        return null;
    }
}
