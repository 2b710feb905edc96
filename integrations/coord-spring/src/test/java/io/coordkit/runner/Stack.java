package io.coordkit.runner;

import javax.sql.DataSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;

/** How an application reaches its database. */
enum Stack {
    PLAIN,
    JDBC,
    JPA,
    /** The application prepares each session, so the manager borrows the connection itself. */
    JPA_PREPARED,
    /** Without Spring; see {@link JtaApplication}. */
    JTA,
    JTA_XA;

    boolean hasJta() {
        return this == JTA || this == JTA_XA;
    }

    boolean hasSpring() {
        return this != PLAIN && !hasJta();
    }

    /** Whether Hibernate's statements bypass Coordkit. */
    boolean hasOwnConnection() {
        return this == JPA_PREPARED || hasJta();
    }

    boolean hasJpa() {
        return this == JPA || hasOwnConnection();
    }

    /** Registers the primary transaction manager. */
    void register(GenericApplicationContext context, DataSource source) {
        if (hasJpa()) {
            context.registerBean("entities", LocalContainerEntityManagerFactoryBean.class, () -> {
                LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
                bean.setDataSource(source);
                bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
                bean.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
                return bean;
            });
        }
        context.registerBean(
                "manager", PlatformTransactionManager.class, () -> manager(source), bean -> bean.setPrimary(true));
    }

    private PlatformTransactionManager manager(DataSource source) {
        if (!hasJpa()) {
            return new JdbcTransactionManager(source);
        }
        JpaTransactionManager manager = new JpaTransactionManager();
        if (this == JPA_PREPARED) {
            manager.setEntityManagerInitializer(session -> session.setProperty("prepared", true));
        }
        return manager;
    }
}
