package io.coordkit.spanning;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.fresh.MapRegions;
import io.coordkit.spring.Libraries;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** An ordinary application with two data sources and two JPA units. Only its data source beans and properties vary. */
@SuppressWarnings("NullAway.Init") // Spring sets the fields
@EnableAutoConfiguration
@Import(Bank.Units.class)
class Bank {
    static final String[] DECLARED = {
        "coordkit.two-phase.log=app:north",
        "coordkit.two-phase.databases.north.jdbc-url=app:north",
        "coordkit.two-phase.databases.south.jdbc-url=app:south"
    };

    /** What listeners and the code of a scenario have seen. */
    final List<Object> seen = new CopyOnWriteArrayList<>();

    @PersistenceContext(unitName = "north")
    EntityManager payers;

    @PersistenceContext(unitName = "south")
    EntityManager payees;

    /** An event whose listeners note the end of its transaction. */
    record Paid() {}

    record BeforeCommit(Runnable action) {}

    record AfterCommit(Runnable action) {}

    /** The data sources of an application on Coordkit. */
    static class Pools {
        @Bean
        @Primary
        @ConfigurationProperties("north")
        DataSource north() {
            return new HikariDataSource();
        }

        @Bean
        @ConfigurationProperties("south")
        DataSource south() {
            return new HikariDataSource();
        }
    }

    static SpringApplicationBuilder builder(Databases databases, Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(),
                        "north.jdbc-url=" + databases.north(),
                        "south.jdbc-url=" + databases.south(),
                        "north.minimum-idle=1",
                        "south.minimum-idle=1");
    }

    static class Units {
        @Bean
        @Primary
        LocalContainerEntityManagerFactoryBean northUnit(@Qualifier("north") DataSource source, Environment settings) {
            LocalContainerEntityManagerFactoryBean unit = unit("north", source, settings);
            unit.getJpaPropertyMap().put("hibernate.cache.region.factory_class", new MapRegions());
            return unit;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean southUnit(@Qualifier("south") DataSource source, Environment settings) {
            LocalContainerEntityManagerFactoryBean unit = unit("south", source, settings);
            unit.getJpaPropertyMap().put("hibernate.cache.use_second_level_cache", false);
            return unit;
        }
    }

    static LocalContainerEntityManagerFactoryBean unit(String name, DataSource source, Environment settings) {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setPersistenceUnitName(name);
        unit.setDataSource(source);
        settings.getProperty("jta-platform", "").lines().forEach(platform -> {
            unit.setJtaDataSource(source);
            unit.getJpaPropertyMap().put("hibernate.transaction.jta.platform", platform);
        });
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName(), Receipt.class.getName()));
        return unit;
    }

    @TransactionalEventListener
    void committed(Paid paid) {
        seen.add("committed");
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    void rolledBack(Paid paid) {
        seen.add("rolled back");
    }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    void run(BeforeCommit event) {
        event.action().run();
    }

    @TransactionalEventListener
    void run(AfterCommit event) {
        event.action().run();
    }

    @Bean
    static Methods methods() {
        return new Methods();
    }

    /** A piece of business code. */
    interface Code {
        void run() throws Exception;
    }

    /** Runs code with each kind of annotation. */
    static class Methods {
        @Transactional
        public void required(Code code) throws Exception {
            code.run();
        }

        @Transactional(rollbackFor = Exception.class)
        public void rollbackForAll(Code code) throws Exception {
            code.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Code code) throws Exception {
            code.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void notSupported(Code code) throws Exception {
            code.run();
        }

        @Transactional(propagation = Propagation.NESTED)
        public void nested(Code code) throws Exception {
            code.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Code code) throws Exception {
            code.run();
        }

        @Transactional(isolation = Isolation.READ_COMMITTED)
        public void readCommitted(Code code) throws Exception {
            code.run();
        }

        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public void repeatableRead(Code code) throws Exception {
            code.run();
        }

        @Transactional(timeout = 1)
        public void oneSecond(Code code) throws Exception {
            code.run();
        }
    }
}
