package io.coordkit.jta;

import io.agroal.api.AgroalDataSource;
import io.coordkit.Coordkit;
import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Codec;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.transaction.Synchronization;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.transaction.jta.platform.internal.JBossStandAloneJtaPlatform;
import org.jdbi.v3.core.Jdbi;

/** An application with Hibernate on JTA. Its counts and its own statements run outside of all transactions. */
final class JtaShop implements AutoCloseable {
    static final Saga<String> CHECKOUT =
            Saga.named("checkout", 1, Codec.text()).then(SagaStep.local("take", (step, id) -> {}));

    final DataSource source;
    final Coordkit kit;
    private final String url;
    private final AgroalDataSource pool;
    private final SessionFactory sessions;

    /** Counts the effects of one call. */
    @Entity(name = "account")
    static class Account {
        @Id
        String id = "";

        int effects;
    }

    @SuppressWarnings("deprecation") // Hibernate's platform for a standalone Narayana
    private static final class FlushingLast extends JBossStandAloneJtaPlatform {
        private static final long serialVersionUID = 1L;

        @Override
        public void registerSynchronization(Synchronization flush) {
            Narayana.REGISTRY.registerInterposedSynchronization(flush);
        }
    }

    JtaShop(String url) {
        this.url = url;
        pool = Narayana.pool(url, false);
        Configuration hibernate = new Configuration()
                .addAnnotatedClass(Account.class)
                .setProperty("hibernate.transaction.coordinator_class", "jta")
                .setProperty("hibernate.current_session_context_class", "jta");
        hibernate.getProperties().put("hibernate.connection.datasource", pool);
        hibernate.getProperties().put("hibernate.transaction.jta.platform", new FlushingLast());
        sessions = hibernate.buildSessionFactory();
        source = Jta.dataSource(pool, Narayana.MANAGER);
        kit = Coordkit.on(source).saga(CHECKOUT).open();
    }

    /** Returns the URL of a new database with the table of accounts. */
    static String createDatabase(SqlServer server) {
        String url = server.createDatabase("jta_" + UUID.randomUUID().toString().substring(0, 8));
        Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE account (id VARCHAR(64) PRIMARY KEY, effects INT)"));
        return url;
    }

    /** Returns the ID of a new account. */
    String account() {
        String id = UUID.randomUUID().toString();
        execute("INSERT INTO account VALUES (?, 0)", id);
        return id;
    }

    Account entity(String id) {
        return sessions.getCurrentSession().find(Account.class, id);
    }

    /** Handles a message in the inbox with this ID: one effect on the entity, and then the rest. */
    void once(String id, Inbox.Action rest) throws SQLException {
        kit.inbox(id).once("1", connection -> {
            entity(id).effects++;
            rest.run(connection);
        });
    }

    void execute(String sql, Object... arguments) {
        Jdbi.create(url).useHandle(db -> db.execute(sql, arguments));
    }

    int effects(String id) {
        return number(url, "SELECT effects FROM account WHERE id = ?", id);
    }

    int count(String rows, Object... arguments) {
        return countIn(url, rows, arguments);
    }

    static int countIn(String url, String rows, Object... arguments) {
        return number(url, "SELECT COUNT(*) FROM " + rows, arguments);
    }

    private static int number(String url, String query, Object... arguments) {
        return Jdbi.create(url)
                .withHandle(db -> db.select(query, arguments).mapTo(int.class).one());
    }

    @Override
    public void close() {
        kit.close();
        sessions.close();
        pool.close();
    }
}
