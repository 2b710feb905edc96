package io.coordkit.sagas;

import static io.coordkit.sagas.RunningApplication.MAX_WAIT;
import static io.coordkit.sagas.RunningApplication.PROPERTIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** When deliveries and steps begin and end. These applications have no transaction manager. */
class StartAndEndTest {
    /** How long a test looks for something that must not happen. */
    private static final Duration GLANCE = Duration.ofMillis(300);

    private final DataSource source = RunningApplication.h2();
    private final AnnotationConfigApplicationContext context = SmallApplication.with(
            Scripts.class,
            Stream.concat(Stream.of(PROPERTIES), Stream.of("coordkit.sagas.poll-interval=1h"))
                    .toArray(String[]::new));
    private final List<String> happened = new CopyOnWriteArrayList<>();

    @Test
    void workWaitsForTheStartAndDuringAPause_andIsStoredUntilTheEnd() {
        context.registerBean(DataSource.class, () -> source);
        // This bean is older than the outbox, so Spring itself would destroy it later.
        List<Outbox> outbox = new CopyOnWriteArrayList<>();
        context.registerBean("old", DisposableBean.class, () -> () -> happened.add(send(outbox.get(0), "late")));
        context.getBeanDefinition("scripts").setDependsOn("old");
        context.registerBean("last", Stage.class, () -> new Stage(Integer.MAX_VALUE, () -> store("early"), () -> {}));
        context.registerBean("web", Stage.class, () -> new Stage(1000, () -> {}, () -> run("draining")));
        try (context) {
            context.refresh();
            awaitBoth("early");
            outbox.add(context.getBean(Outbox.class));

            context.stop();
            store("paused");
            context.start();
            awaitBoth("paused");
        }

        assertThat(happened).startsWith("stored early", "ran draining", "stored paused");
        assertThat(new JdbcTemplate(source).queryForList("SELECT id FROM coordkit_outbox", String.class))
                .contains(happened.get(happened.size() - 1));
    }

    @Test
    void runningDelivery_endsBeforeTheClientsStop() {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Runnable endSoon = () -> mayEnd.completeOnTimeout(true, GLANCE.toMillis(), TimeUnit.MILLISECONDS)
                .isDone();
        context.registerBean(DataSource.class, () -> source);
        context.registerBean("web", Stage.class, () -> new Stage(1000, () -> {}, endSoon));
        context.registerBean("redis", Stage.class, () -> new Stage(0, () -> {}, () -> happened.add("client stops")));
        try (context) {
            context.refresh();
            Scripts scripts = context.getBean(Scripts.class);
            scripts.on("slow", () -> happened.add("delivered " + mayEnd.join()));
            send(context.getBean(Outbox.class), "slow");
            Patiently.await("the delivery", MAX_WAIT, () -> scripts.hasBegun("slow"));
        }

        assertThat(happened).containsExactly("delivered true", "client stops");
    }

    @Test
    void destinationWithAnUnusableName_stopsTheStart() {
        context.registerBean(DataSource.class, () -> source);
        context.registerBean("two words", Destination.class, () -> message -> {});

        assertThatThrownBy(context::refresh)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'two words'", "Rename");
    }

    @Test
    void withoutProperties_thereAreNoBeansAndNoTables() {
        try (AnnotationConfigApplicationContext plain = SmallApplication.with(Object.class)) {
            plain.registerBean(DataSource.class, () -> source);
            plain.refresh();

            assertThat(Stream.of(Outbox.class, Inbox.class, Sagas.class).map(plain::getBeanNamesForType))
                    .allSatisfy(names -> assertThat(names).isEmpty());
            assertThat(new JdbcTemplate(source).queryForList("SHOW TABLES")).isEmpty();
        }
    }

    private static String send(Outbox outbox, String text) {
        try {
            return outbox.inTransaction(connection -> outbox.send("mail", null, Codec.text(), text));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked") // as Scripts declares it
    private SagaRun sendAndStart(String id) {
        send(context.getBean(Outbox.class), id);
        return context.getBean(Sagas.class).start((Saga<String>) context.getBean(Saga.class), id, "");
    }

    private void store(String id) {
        if (!happened.contains("stored " + id)) {
            assertThat(state(sendAndStart(id), GLANCE)).isEqualTo(SagaState.RUNNING);
            assertThat(Stream.of(id, id + " reserve")).noneMatch(context.getBean(Scripts.class)::hasBegun);
            happened.add("stored " + id);
        }
    }

    private void run(String id) {
        sendAndStart(id);
        awaitBoth(id);
        happened.add("ran " + id);
    }

    private void awaitBoth(String id) {
        Patiently.await(
                "message " + id, MAX_WAIT, () -> context.getBean(Scripts.class).hasBegun(id));
        assertThat(state(context.getBean(Sagas.class).find(id).orElseThrow(), MAX_WAIT))
                .isEqualTo(SagaState.COMPLETED);
    }

    private static SagaState state(SagaRun run, Duration wait) {
        try {
            return run.await(wait).state();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stands for a part of the application that starts and stops in a phase. */
    private static final class Stage implements SmartLifecycle {
        private final int phase;
        private final Runnable atStart;
        private final Runnable atStop;
        private volatile boolean isRunning;

        Stage(int phase, Runnable atStart, Runnable atStop) {
            this.phase = phase;
            this.atStart = atStart;
            this.atStop = atStop;
        }

        @Override
        public void start() {
            isRunning = true;
            atStart.run();
        }

        @Override
        public void stop() {
            isRunning = false;
            atStop.run();
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
