package io.coordkit.runner;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.jta.Jta;
import io.coordkit.sagas.SmallApplication;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.tcc.TccSteps;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A shop that runs TCC inside its own transactions. Each order has a row in {@code account}, and each of two participants
 * notes the state of its branch in {@code branch}.
 */
final class Bookshop implements AutoCloseable {
    static final ParticipantType<String, String> STOCK = ParticipantType.of("stock", Codec.text(), Codec.text());
    static final ParticipantType<String, String> PAYMENTS = ParticipantType.of("payments", Codec.text(), Codec.text());

    final Coordkit kit;
    final JdbcTemplate outside;
    final JdbcTransactionManager otherManager = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    final HikariDataSource pool = new HikariDataSource();

    /** Runs before each step, with the order's ID and a text such as {@code stock sold}. */
    volatile BiConsumer<String, String> beforeStep = (_, _) -> {};

    private final Stack stack;
    private final @Nullable AnnotationConfigApplicationContext spring;
    private final @Nullable JtaApplication jta;

    /** The rollback that a test asks for. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** With {@link Stack#PLAIN}, the application's transaction is that of {@code outbox.inTransaction}. */
    Bookshop(Stack stack, String url, String reservationTtl, int connections) {
        this.stack = stack;
        outside = new JdbcTemplate(new DriverManagerDataSource(url));
        outside.execute("CREATE TABLE IF NOT EXISTS account (id VARCHAR(64) PRIMARY KEY, effects INT)");
        outside.execute("CREATE TABLE IF NOT EXISTS branch (id VARCHAR(99) PRIMARY KEY, state VARCHAR(9))");
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(connections);
        jta = stack.hasJta() ? new JtaApplication(url, stack == Stack.JTA_XA) : null;
        spring = stack.hasSpring() ? SmallApplication.with(Object.class) : null;
        if (spring != null) {
            spring.registerBean(DataSource.class, () -> pool);
            stack.register(spring, pool);
            spring.registerBean("other", JdbcTransactionManager.class, () -> otherManager);
            spring.refresh();
        }
        kit = Coordkit.on(jta == null ? pool : Jta.dataSource(jta.pool, JtaApplication.MANAGER))
                .name("shop")
                .participant(STOCK, steps("stock"))
                .participant(PAYMENTS, steps("payments"))
                .set("coordkit.tcc.name", "only")
                .set("coordkit.participants.reservation-ttl", reservationTtl)
                .open();
        var _ = kit.outbox(); // creates its tables
    }

    private TccSteps<String, String> steps(String name) {
        return TccSteps.of(
                (step, id) -> {
                    if (id.startsWith("refused")) {
                        throw new RefusedException("sold out");
                    }
                    write(step.connection(), "INSERT INTO branch (state, id) VALUES (?, ?)", name, id, "reserved");
                    return id;
                },
                (step, id, _) -> write(step.connection(), "UPDATE branch SET state = ? WHERE id = ?", name, id, "sold"),
                (step, id, _) ->
                        write(step.connection(), "UPDATE branch SET state = ? WHERE id = ?", name, id, "free"));
    }

    private void write(Connection connection, String sql, String name, String id, String state) throws SQLException {
        beforeStep.accept(id, name + " " + state);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, state);
            statement.setString(2, id + " " + name);
            statement.executeUpdate();
        }
    }

    Tcc.TccCall begin(String id) {
        return kit.tcc().begin(id).timeout(Shop.MAX_WAIT);
    }

    static Tcc.TccBody<String> body(String id) {
        return tx -> {
            tx.call(STOCK, id);
            return tx.call(PAYMENTS, id);
        };
    }

    Outcome<String> sell(String id) throws InterruptedException {
        return begin(id).run(body(id));
    }

    /** Stores an order in the way of this stack. With JPA, that happens only at the commit. */
    void storeOrder(String id) {
        Account order = new Account();
        order.id = id;
        if (jta != null) {
            jta.sessions.getCurrentSession().persist(order);
        } else if (spring != null && stack.hasJpa()) {
            SharedEntityManagerCreator.createSharedEntityManager(spring.getBean(EntityManagerFactory.class))
                    .persist(order);
        } else {
            new JdbcTemplate(pool).update("INSERT INTO account VALUES (?, 0)", id);
        }
    }

    TransactionTemplate template() {
        return new TransactionTemplate(Objects.requireNonNull(spring).getBean(PlatformTransactionManager.class));
    }

    /** Runs the work in a transaction, and returns the failure of either. */
    @Nullable
    Throwable inTransaction(Executable work) {
        return catchThrowable(() -> {
            if (jta != null) {
                JtaApplication.inTransaction(work);
            } else if (spring != null) {
                template().executeWithoutResult(_ -> unchecked(work));
            } else {
                kit.outbox().inTransaction(_ -> {
                    unchecked(work);
                    return true;
                });
            }
        });
    }

    static void unchecked(Executable work) {
        try {
            work.execute();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the committed state of an order, such as {@code ordered sold sold}. */
    String state(String id) {
        List<String> all =
                new ArrayList<>(outside.queryForList("SELECT 'ordered' FROM account WHERE id = ?", String.class, id));
        all.addAll(outside.queryForList("SELECT state FROM branch WHERE id LIKE ?", String.class, id + " %"));
        return String.join(" ", all);
    }

    @Override
    public void close() {
        kit.close();
        if (spring != null) {
            spring.close();
        }
        if (jta != null) {
            jta.close();
        }
        pool.close();
    }
}
