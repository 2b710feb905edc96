package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application with several Snowflake sequences. */
class SnowflakeSequencesTest {
    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();
    private final Map<String, Thread> firstRenewers = new ConcurrentHashMap<>();
    private ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
            .withBean("main", DataSource.class, SnowflakeSequencesTest::database)
            .withBean(CoordObserver.class, () -> this::note);

    private void note(CoordEvent event) {
        events.add(event);
        if (event instanceof CoordEvent.WorkerLeaseRenewed lease) {
            firstRenewers.putIfAbsent(lease.tag(), Thread.currentThread());
        }
    }

    private static DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }

    private void sequence(String tag, String bean, String window) {
        String start = "coordkit.ids." + tag + ".";
        application = application.withPropertyValues(
                start + "type=snowflake",
                start + "worker-store=app:" + bean,
                start + "window=" + window,
                start + "patience=1m");
    }

    @Test
    void allWaitAtTheSameTime_andShareTheThreadsOfTheirStore() {
        for (int i = 0; i < 20; i++) {
            sequence("event" + i, "main", "2s");
        }

        application.run(context -> {
            assertThat(events.stream().takeWhile(event -> !(event instanceof CoordEvent.IdStalled)))
                    .filteredOn(CoordEvent.WorkerLeaseAcquired.class::isInstance)
                    .hasSize(20);
            Patiently.await("a renewal of each lease", Duration.ofMinutes(1), () -> firstRenewers.size() == 20);
            assertThat(Set.copyOf(firstRenewers.values())).hasSizeLessThan(20);
        });
    }

    @Test
    void aStoreThatNeedsAnotherSequence_opensAfterThatOne() {
        sequence("invoice", "main", "200ms");
        sequence("order", "other", "200ms");

        application
                .withBean("first", Object.class, Object::new, SnowflakeSequencesTest::needsInvoices)
                .withBean(
                        "other",
                        DataSource.class,
                        SnowflakeSequencesTest::database,
                        SnowflakeSequencesTest::needsInvoices)
                .run(context -> assertThat(
                                context.getBean("orderIds", IdGenerator.class).next())
                        .isPositive());
    }

    private static void needsInvoices(BeanDefinition bean) {
        bean.setDependsOn("invoiceIds");
    }

    @Test
    void aLazySequence_leasesNothingForAnotherOne() {
        sequence("invoice", "main", "200ms");
        sequence("order", "main", "200ms");

        application
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    context.getBean("invoiceIds");

                    assertThat(events)
                            .filteredOn(CoordEvent.WorkerLeaseAcquired.class::isInstance)
                            .hasSize(1);
                });
    }
}
