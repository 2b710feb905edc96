package io.coordkit.runner;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.jta.Jta;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with all six {@link Place}s, whose code runs the scripts of tests. It also has a second database. */
final class Shop implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    final Stack stack;
    final Server server;
    final RecordingPool pool = new RecordingPool();

    /** Sees only what is committed. Also works after the close. */
    final JdbcTemplate outside;

    final DataSource otherDatabase =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    final JdbcTransactionManager otherManager = new JdbcTransactionManager(otherDatabase);
    final Map<String, Inbox.Action> scripts = new ConcurrentHashMap<>();
    final Saga<String> saga = Saga.named("checkout", 1, Codec.text())
            .then(SagaStep.<String>local("take", (step, id) -> runScript(id, step.connection())));

    /** The beans and the pool are closed only when no transaction holds these accounts. */
    final List<String> heldAtClose = new CopyOnWriteArrayList<>();

    /** The data source that Coordkit gets. */
    final DataSource source;

    final Coordkit kit;
    final GuardedParticipant stock;
    final GuardedSagaParticipant payments;
    private final @Nullable AnnotationConfigApplicationContext context;
    private final @Nullable JtaApplication jta;

    /** An event that brings the code of its listeners. */
    record Sold(Runnable beforeCommit, Runnable afterCommit) {}

    static class Listeners {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void before(Sold sold) {
            sold.beforeCommit().run();
        }

        @TransactionalEventListener
        void after(Sold sold) {
            sold.afterCommit().run();
        }
    }

    Shop(Stack stack, Server server) {
        this(stack, server, server.create(), "", Map.of());
    }

    /** @param options follow the URL in the pool */
    Shop(Stack stack, Server server, String url, String options, Map<String, String> changed) {
        this(stack, server, url, options, changed, pool -> pool, context -> {});
    }

    /** @param beans changes the application before its start */
    Shop(
            Stack stack,
            Server server,
            String url,
            String options,
            Map<String, String> changed,
            UnaryOperator<DataSource> wrapper,
            Consumer<AnnotationConfigApplicationContext> beans) {
        this.stack = stack;
        this.server = server;
        outside = new JdbcTemplate(new DriverManagerDataSource(url));
        new JdbcTemplate(otherDatabase).execute("CREATE TABLE invoice (id VARCHAR(64))");
        pool.setJdbcUrl(url + options);
        pool.setMaximumPoolSize(20);
        pool.setMinimumIdle(1);
        jta = stack.hasJta() ? new JtaApplication(url + options, stack == Stack.JTA_XA) : null;
        source = jta == null ? wrapper.apply(pool) : Jta.dataSource(jta.pool, JtaApplication.MANAGER);
        BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
        Map<String, String> settings = new HashMap<>(Map.of(
                "coordkit.tcc.log",
                "app:database",
                "coordkit.tcc.participants.willing",
                "app:willing",
                "coordkit.tcc.participants.stock",
                "app:stock",
                "coordkit.outbox.database",
                "app:database",
                "coordkit.sagas.database",
                "app:database",
                "coordkit.sagas.max-attempts",
                "1"));
        settings.putAll(changed);
        if (!stack.hasSpring()) {
            context = null;
            stock = openStock();
            payments = openPayments();
            kit = Coordkit.open(CoordkitConfig.fromMap(settings)
                    .withClients(Map.of("database", source, "willing", willing, "stock", stock)));
        } else {
            context = SmallApplication.with(
                    Listeners.class,
                    settings.entrySet().stream().map(Object::toString).toArray(String[]::new));
            context.registerBean(TransactionalEventListenerFactory.class);
            context.registerBean("source", DataSource.class, () -> source, bean -> bean.setPrimary(true));
            context.registerBean("willing", BranchEndpoint.class, () -> willing);
            context.registerBean("stock", GuardedParticipant.class, this::openStock);
            context.registerBean(GuardedSagaParticipant.class, this::openPayments);
            context.registerBean("otherManager", JdbcTransactionManager.class, () -> otherManager);
            stack.register(context, source);
            beans.accept(context);
            context.registerBean(DisposableBean.class, () -> this::awaitHeld);
            context.refresh();
            stock = context.getBean(GuardedParticipant.class);
            payments = context.getBean(GuardedSagaParticipant.class);
            kit = Coordkit.builder()
                    .tcc(context.getBean(Tcc.class))
                    .outbox(context.getBean(Outbox.class))
                    .sagas(context.getBean(Sagas.class))
                    .build();
        }
        kit.sagas().register(saga);
    }

    private GuardedParticipant openStock() {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, id) -> {
                    runScript(id, step.connection());
                    return null;
                },
                (step, id, none) -> {},
                (step, id, none) -> {});
        return GuardedParticipant.on(source, ParticipantType.of("stock", Codec.text()), steps)
                .asksNobody()
                .open();
    }

    private GuardedSagaParticipant openPayments() {
        return GuardedSagaParticipant.irreversible(source, ParticipantType.of("payments", Codec.text()), (step, id) -> {
                    runScript(id, step.connection());
                    return null;
                })
                .open();
    }

    void runScript(String id, Connection connection) throws SQLException {
        Objects.requireNonNull(scripts.get(id)).run(connection);
    }

    AnnotationConfigApplicationContext context() {
        return Objects.requireNonNull(context);
    }

    TransactionTemplate template(int propagation) {
        TransactionTemplate template = new TransactionTemplate(context().getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    /** Runs code in a transaction that the application begins, with Spring or JTA. */
    void inCallersTransaction(boolean commits, Runnable code) throws Exception {
        if (jta == null) {
            template(TransactionDefinition.PROPAGATION_REQUIRED).executeWithoutResult(status -> {
                code.run();
                if (!commits) {
                    status.setRollbackOnly();
                }
            });
            return;
        }
        JtaApplication.MANAGER.begin();
        try {
            code.run();
            if (commits) {
                JtaApplication.MANAGER.commit();
            }
        } finally {
            if (JtaApplication.MANAGER.getTransaction() != null) {
                JtaApplication.MANAGER.rollback();
            }
        }
    }

    /** Runs code in a listener of this thread's transaction, with Spring or JTA. */
    void afterCommit(Runnable code) {
        if (jta == null) {
            context().publishEvent(new Sold(() -> {}, code));
        } else {
            JtaApplication.listen(() -> {}, code);
        }
    }

    EntityManager entities() {
        if (jta != null) {
            return jta.sessions.getCurrentSession();
        }
        return SharedEntityManagerCreator.createSharedEntityManager(context().getBean(EntityManagerFactory.class));
    }

    /** Runs a statement in the way of this stack. Only plain JDBC uses the connection. */
    void execute(Connection connection, String sql) throws SQLException {
        if (stack.hasJpa()) {
            entities().createNativeQuery(sql).executeUpdate();
        } else if (stack == Stack.JDBC) {
            new JdbcTemplate(source).update(sql);
        } else {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }
    }

    /** Adds one effect. With JPA, this only changes an entity. */
    void change(Connection connection, String id) {
        try {
            if (stack.hasJpa()) {
                entities().find(Account.class, id).effects++;
            } else {
                execute(connection, update(id));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static String update(String id) {
        return "UPDATE account SET effects = effects + 1 WHERE id = '" + id + "'";
    }

    /** Returns the ID of a new account. */
    String account() {
        String id = UUID.randomUUID().toString();
        outside.update("INSERT INTO account VALUES (?, 0)", id);
        return id;
    }

    /** Returns the connection of another transaction, which has locked this account. */
    Connection lock(String id) throws SQLException {
        Connection other = Objects.requireNonNull(outside.getDataSource()).getConnection();
        other.setAutoCommit(false);
        try (Statement statement = other.createStatement()) {
            statement.execute(update(id));
        }
        return other;
    }

    /** Whether an {@link #update} of this account waits on the server. */
    boolean isAwaited(String id) {
        return !outside.queryForList(server.running(), "UPDATE%" + id + "%").isEmpty();
    }

    private void awaitHeld() {
        heldAtClose.forEach(id -> outside.update(update(id)));
    }

    @Override
    public void close() {
        if (context != null) {
            context.close();
            pool.close();
            return;
        }
        CompletableFuture<?> other = Cell.async(payments::close);
        stock.close();
        other.join();
        kit.close();
        awaitHeld();
        pool.close();
        if (jta != null) {
            jta.close();
        }
    }
}
