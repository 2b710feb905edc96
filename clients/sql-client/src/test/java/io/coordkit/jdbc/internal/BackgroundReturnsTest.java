package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.BudgetShare;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** On MariaDB, a step does not wait until auto-commit is on again. This pool would not repair a connection. */
@Timeout(30)
class BackgroundReturnsTest {
    private static final String WRITE = "UPDATE t SET n = n + 1";
    private static final Duration DELAY = Duration.ofMillis(100);

    private final MariaDbServer server = Servers.shared().mariaDb();
    private final TestDatabase database;
    private final TcpProxy proxy = TcpProxy.to(server.port());
    private final org.apache.tomcat.jdbc.pool.DataSource pool;
    private final UserCodeRunner runner;
    private final ConnectionBudget budget;
    private final BudgetShare steps = BudgetShare.forSteps();
    private ApplicationFramework.Use afterCommit = lent -> proxy.delayReplies(DELAY);

    BackgroundReturnsTest() throws SQLException {
        database = TestDatabase.of(TestDatabase.Kind.MARIADB);
        pool = new TestDatabase(database.url().replace(server.address(), proxy.address())).tomcat(10);
        SqlClient client = new SqlClient(pool, "The database");
        client.start(Optional.empty(), (session, tables) -> tables.find(session, "t"));
        runner = new UserCodeRunner(client, new ApplicationFramework() {
            @Override
            public void run(DataSource source, Transaction transaction) throws SQLException {
                transaction.onLentConnection(lent -> {
                    transaction.work();
                    transaction.beforeCommit();
                    transaction.allowEnd();
                    lent.commit();
                    afterCommit.run(lent);
                });
            }
        });
        budget = runner.executor().budget();
    }

    @AfterEach
    void close() {
        proxy.close();
        pool.close();
    }

    private Optional<BudgetPermit> permit() {
        return budget.take(steps, 0, () -> false);
    }

    private long takeFreePermits() {
        return Stream.generate(this::permit).takeWhile(Optional::isPresent).count();
    }

    private int transaction() {
        try {
            return runner.run("step", local -> local.sql().update(WRITE));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void step_endsBeforeItsConnectionIsBack_whichKeepsAPermit() {
        afterCommit = lent -> proxy.cut();

        permit().orElseThrow().run(this::transaction);

        assertThat(pool.getActive()).isEqualTo(1);
        assertThat(takeFreePermits()).isEqualTo(budget.limits().perKind() - 1);
    }

    @Test
    void close_waitsUntilTheConnectionIsBackAsItCame() throws SQLException {
        permit().orElseThrow().run(this::transaction);

        runner.release();

        assertThat(pool.getActive()).isZero();
        assertThat(takeFreePermits()).isEqualTo(budget.limits().perKind());
        try (Connection next = pool.getConnection()) {
            assertThat(next.getAutoCommit()).isTrue();
        }
    }

    @Test
    void stepInAFullBudget_andCallOfTheApplication_waitForTheirConnection() {
        BudgetPermit mine = permit().orElseThrow();
        transaction();
        assertThat(pool.getActive()).isZero();

        takeFreePermits();
        mine.run(this::transaction);
        assertThat(pool.getActive()).isZero();
    }

    @Test
    void writeOfAListenerAfterTheCommit_isCommittedBeforeTheStepEnds() {
        afterCommit = lent -> {
            Statements.on(lent).update(WRITE);
            proxy.delayReplies(DELAY);
        };

        permit().orElseThrow().run(this::transaction);

        assertThat(pool.getActive()).isZero();
        assertThat(database.number("SELECT n FROM t")).isEqualTo(2);
    }
}
