package io.coordkit.fresh;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.LockClient;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.Locked;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with locks in memory, and with JdbcTemplate, JPA and MyBatis on one pool. */
final class Store implements AutoCloseable {
    static final int FULL = 1000;

    final ConfigurableApplicationContext beans;
    final JdbcTemplate jdbc;
    final EntityManager entities;
    final SqlSessionTemplate myBatis;

    /** Stands for another process: it shares no connection and no cache. */
    final JdbcTemplate elsewhere;

    enum Api {
        LOCKED,
        LOCK_CLIENT,
        LOCK_REGISTRY
    }

    static class Guard {
        @Locked("row:#{#id}")
        public void run(int id, Runnable work) {
            work.run();
        }
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        HikariDataSource pool(@Value("${url}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(1);
            return pool;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource pool) {
            LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
            unit.setDataSource(pool);
            unit.setManagedTypes(PersistenceManagedTypes.of(Rows.NAMES.toArray(String[]::new)));
            unit.setJpaVendorAdapter(Libraries.hibernateFor(pool));
            unit.setJpaPropertyMap(Map.of(
                    "hibernate.generate_statistics", "true",
                    "hibernate.session.events.log", "false",
                    "hibernate.cache.use_query_cache", "true",
                    "hibernate.cache.region.factory_class", new MapRegions()));
            return unit;
        }

        @Bean
        JpaTransactionManager transactions(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }

        @Bean
        SqlSessionFactoryBean sessions(DataSource pool) {
            SqlSessionFactoryBean sessions = new SqlSessionFactoryBean();
            sessions.setDataSource(pool);
            return sessions;
        }

        @Bean
        Guard guard() {
            return new Guard();
        }
    }

    Store(String url) {
        boolean isPostgreSql = url.startsWith("jdbc:postgresql");
        elsewhere = new JdbcTemplate(new DriverManagerDataSource(url));
        Rows.tables(isPostgreSql).forEach(elsewhere::execute);
        beans = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "url=" + url,
                        "coordkit.tcc.log=app:database",
                        "coordkit.outbox.database=app:database",
                        "coordkit.locks.uri=memory:" + UUID.randomUUID())
                .run();
        jdbc = new JdbcTemplate(beans.getBean(DataSource.class));
        entities = SharedEntityManagerCreator.createSharedEntityManager(beans.getBean(EntityManagerFactory.class));
        SqlSessionFactory sessions = beans.getBean(SqlSessionFactory.class);
        sessions.getConfiguration().addMapper(Data.WithMyBatis.class);
        myBatis = new SqlSessionTemplate(sessions);
    }

    void reset() {
        Rows.RESET.forEach(jdbc::execute);
    }

    PlatformTransactionManager jpaManager() {
        return beans.getBean(JpaTransactionManager.class);
    }

    PlatformTransactionManager jdbcManager() {
        return new JdbcTransactionManager(beans.getBean(DataSource.class));
    }

    static void run(PlatformTransactionManager manager, Consumer<TransactionTemplate> settings, Runnable work) {
        TransactionTemplate transaction = new TransactionTemplate(manager);
        settings.accept(transaction);
        transaction.executeWithoutResult(status -> work.run());
    }

    void locked(Api api, int id, Runnable work) {
        if (api == Api.LOCKED) {
            beans.getBean(Guard.class).run(id, work);
            return;
        }
        Lock lock = api == Api.LOCK_CLIENT
                ? beans.getBean(LockClient.class).mutex("row:" + id).asReentrantLock()
                : beans.getBean(LockRegistry.class).obtain("row:" + id);
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    /** Binds a session to the thread, as open-in-view does. */
    void inView(Runnable work) {
        EntityManagerFactory factory = beans.getBean(EntityManagerFactory.class);
        try (EntityManager session = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    int number(String query) {
        return Objects.requireNonNull(jdbc.queryForObject(query, Integer.class));
    }

    int sold(int id) {
        return FULL - number("SELECT n FROM stock WHERE id = " + id);
    }

    @Override
    public void close() {
        beans.close();
    }
}
