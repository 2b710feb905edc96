package io.coordkit.joining;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.spring.Libraries;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.TwoPhase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application in which Ann has an account in the database north, and Bob in south. No balance may pass 200. */
final class Bank implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);
    static final String DEBIT = "UPDATE account SET balance = balance - 70";

    final ConfigurableApplicationContext beans;
    final Coordkit kit;

    @EnableAutoConfiguration
    @Import(JoiningExample.class)
    static class Application {
        @Bean
        HikariDataSource northPool(@Value("${coordkit.two-phase.databases.north.jdbc-url}") String url) {
            return pool(url);
        }

        @Bean
        HikariDataSource southPool(@Value("${coordkit.two-phase.databases.south.jdbc-url}") String url) {
            return pool(url);
        }

        private static HikariDataSource pool(String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(1);
            return pool;
        }

        @Bean
        JoiningExample.Accounts accounts(DataSource north) {
            return new JoiningExample.Accounts(north);
        }
    }

    /** @param ofCoordkit the name of the bean on which Coordkit has its tables */
    Bank(SqlServer server, String ofCoordkit) {
        beans = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "coordkit.two-phase.databases.north.jdbc-url=" + database(server, "ann"),
                        "coordkit.two-phase.databases.south.jdbc-url=" + database(server, "bob"),
                        "coordkit.two-phase.log=app:" + ofCoordkit,
                        "coordkit.locks.uri=app:" + ofCoordkit,
                        "coordkit.ids.order.type=segment",
                        "coordkit.ids.order.store=app:" + ofCoordkit,
                        "coordkit.sagas.database=app:" + ofCoordkit,
                        "coordkit.outbox.database=app:" + ofCoordkit)
                .run();
        kit = beans.getBean(Coordkit.class);
    }

    private static String database(SqlServer server, String owner) {
        String url = server.createDatabase(owner + "_" + newId().substring(0, 8));
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        sql.execute("CREATE TABLE account (name VARCHAR(20) PRIMARY KEY, balance INT CHECK (balance <= 200))");
        sql.update("INSERT INTO account VALUES (?, 100)", owner);
        return url;
    }

    static String newId() {
        return UUID.randomUUID().toString();
    }

    DataSource source(String bean) {
        return beans.getBean(bean, DataSource.class);
    }

    /** Returns a pool that has not started yet. */
    HikariDataSource likeNorth() {
        return Application.pool(
                beans.getBean("northPool", HikariDataSource.class).getJdbcUrl());
    }

    JdbcTemplate sql(String bean) {
        return new JdbcTemplate(source(bean));
    }

    TwoPhase.TwoPhaseCall begin() {
        return kit.twoPhase().begin(newId()).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT);
    }

    /** A part of a body. */
    interface Work {
        void run() throws SQLException;
    }

    /** Runs the work in a body, and then credits Bob. */
    void transfer(int credit, Work work) {
        try {
            begin().run(tx -> {
                        work.run();
                        return sql("south").update("UPDATE account SET balance = balance + ?", credit);
                    })
                    .orElseThrow();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Of Ann and of Bob. */
    List<Integer> balances() {
        return List.of(balance("northPool"), balance("southPool"));
    }

    private int balance(String pool) {
        return Objects.requireNonNull(sql(pool).queryForObject("SELECT balance FROM account", Integer.class));
    }

    void reset() {
        sql("northPool").update("UPDATE account SET balance = 100");
        sql("southPool").update("UPDATE account SET balance = 100");
    }

    @Override
    public void close() {
        beans.close();
    }
}
