package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Inbox;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** An application without JPA, whose pool has no auto-commit and is behind Spring's proxies. */
class JdbcApplicationTest extends TransactionsContract {

    @Override
    ConfigurableApplicationContext open() {
        AnnotationConfigApplicationContext context = SmallApplication.with(Scripts.class, PROPERTIES);
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(h2Url());
        pool.setAutoCommit(false);
        DataSource source = new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool));
        context.registerBean(DisposableBean.class, () -> pool::close);
        context.registerBean(DataSource.class, () -> source);
        context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
        context.refresh();
        return context;
    }

    @Override
    void save(String id) {
        in(PROPAGATION_REQUIRED, status -> insert(id));
    }

    @Test
    void checkedExceptionInANestedTransaction_dropsOnlyThatOne() throws SQLException {
        in(PROPAGATION_REQUIRED, outer -> {
            send("survivor");
            in(PROPAGATION_NESTED, nested -> {
                assertThatThrownBy(() -> bean(Inbox.class).once("nested", connection -> {
                            insert("half-done");
                            sendAndStart("half-done");
                            throw new SQLException("fails");
                        }))
                        .isInstanceOf(SQLException.class);
                nested.setRollbackOnly();
            });
        });

        awaitDelivery("survivor");
        assertThat(isSaved("half-done")).isFalse();
        assertNeverRuns("half-done");
        assertThat(bean(Inbox.class).once("nested", connection -> {}))
                .as("the inbox accepts the ID again")
                .isTrue();
    }

    @Test
    void nestedTransaction_dropsOnlyItsOwnMessageAndSaga() {
        in(PROPAGATION_REQUIRED, outer -> {
            in(PROPAGATION_NESTED, kept -> sendAndStart("kept"));
            in(PROPAGATION_NESTED, dropped -> {
                sendAndStart("dropped");
                dropped.setRollbackOnly();
            });
            sendAndStart("outer");
        });

        assertRuns("kept");
        assertRuns("outer");
        assertNeverRuns("dropped");
    }
}
