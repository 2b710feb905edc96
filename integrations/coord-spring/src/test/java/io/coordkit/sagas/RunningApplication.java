package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** One application with {@link Scripts}, which the tests of a class share. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RunningApplication {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** Without a poll, a message arrives only if the commit wakes its sender. */
    static final String[] PROPERTIES = {
        "coordkit.outbox.database=app:database",
        "coordkit.outbox.poll-interval=1h",
        "coordkit.sagas.database=app:database"
    };

    private final Map<String, String> messageIds = new ConcurrentHashMap<>();
    private @Nullable ConfigurableApplicationContext context;

    abstract ConfigurableApplicationContext open();

    static String h2Url() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0;LOCK_TIMEOUT=30000";
    }

    static DataSource h2() {
        return new DriverManagerDataSource(h2Url());
    }

    @BeforeAll
    void startApplication() {
        context = open();
        in(
                TransactionDefinition.PROPAGATION_REQUIRED,
                status -> database().execute("CREATE TABLE notes (id VARCHAR(64) PRIMARY KEY)"));
    }

    @AfterAll
    void closeApplication() {
        context().close();
    }

    ConfigurableApplicationContext context() {
        return Objects.requireNonNull(context);
    }

    <T> T bean(Class<T> type) {
        return context().getBean(type);
    }

    Scripts scripts() {
        return bean(Scripts.class);
    }

    Outbox outbox() {
        return bean(Outbox.class);
    }

    Sagas sagas() {
        return bean(Sagas.class);
    }

    @SuppressWarnings("unchecked") // as Scripts declares it
    Saga<String> checkout() {
        return context().getBean("checkout", Saga.class);
    }

    JdbcTemplate database() {
        return new JdbcTemplate(bean(DataSource.class));
    }

    void insert(String id) {
        database().update("INSERT INTO notes VALUES (?)", id);
    }

    boolean isSaved(String id) {
        return !database().queryForList("SELECT id FROM notes WHERE id = ?", id).isEmpty();
    }

    TransactionTemplate template(int propagation) {
        TransactionTemplate template = new TransactionTemplate(bean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    void in(int propagation, Consumer<TransactionStatus> work) {
        template(propagation).executeWithoutResult(work);
    }

    void send(String text) {
        messageIds.put(text, outbox().send("mail", null, Codec.text(), text));
    }

    void start(String id) {
        sagas().start(checkout(), id, "");
    }

    void sendAndStart(String id) {
        send(id);
        sagas().startInTransaction(checkout(), id, "");
    }

    SagaStatus await(String id) {
        try {
            return sagas().find(id).orElseThrow().await(MAX_WAIT);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    void awaitDelivery(String text) {
        Patiently.await("message " + text, MAX_WAIT, () -> scripts().hasBegun(text));
    }

    void assertRuns(String id) {
        awaitDelivery(id);
        assertThat(await(id).state()).isEqualTo(SagaState.COMPLETED);
    }

    /** A message is deleted only after its delivery, so the order of the checks leaves no gap. */
    void assertNeverRuns(String id) {
        assertThat(bean(OutboxAdmin.class).show(messageIds.getOrDefault(id, "unsent")))
                .isEmpty();
        assertThat(scripts().hasBegun(id)).as(id).isFalse();
        assertThat(bean(SagaAdmin.class).show(id)).isEmpty();
    }
}
