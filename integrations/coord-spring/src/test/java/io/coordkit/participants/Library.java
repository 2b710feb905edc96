package io.coordkit.participants;

import io.coordkit.spring.Libraries;
import io.coordkit.txn.spi.BranchCall;
import jakarta.persistence.EntityManagerFactory;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** The ways in which the steps of the contract write. Each one registers its manager, and its {@link Writes}. */
enum Library {
    /** Coordkit cannot see how this factory was built, so the manager borrows the connection itself. */
    JPA {
        @Override
        Writes register(GenericApplicationContext context, DataSource source) {
            LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
            bean.setDataSource(source);
            bean.setJpaVendorAdapter(Libraries.hibernateFor(source));
            bean.setManagedTypes(PersistenceManagedTypes.of(Effect.class.getName(), Total.class.getName()));
            bean.afterPropertiesSet();
            EntityManagerFactory factory = Objects.requireNonNull(bean.getObject());
            context.registerBean(EntityManagerFactory.class, () -> factory);
            context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory));
            EffectRepository effects = new JpaRepositoryFactory(
                            SharedEntityManagerCreator.createSharedEntityManager(factory))
                    .getRepository(EffectRepository.class);
            return new Writes(
                    effects::add,
                    call -> effects.save(new Effect(call)),
                    effects::flush,
                    Optional.of(sql -> SharedEntityManagerCreator.createSharedEntityManager(factory)
                            .createNativeQuery(sql)
                            .executeUpdate()));
        }
    },
    JDBC_TEMPLATE {
        @Override
        Writes register(GenericApplicationContext context, DataSource source) {
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
            Tables tables = new Tables(source);
            return new Writes(tables::add, tables::write, () -> {}, Optional.empty());
        }
    },
    /** With batches, which MyBatis sends only just before the commit. */
    MYBATIS {
        @Override
        Writes register(GenericApplicationContext context, DataSource source) throws Exception {
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
            SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
            bean.setDataSource(source);
            SqlSessionFactory factory = Objects.requireNonNull(bean.getObject());
            factory.getConfiguration().addMapper(Rows.class);
            SqlSessionTemplate sessions = new SqlSessionTemplate(factory, ExecutorType.BATCH);
            Rows rows = sessions.getMapper(Rows.class);
            return new Writes(
                    rows::add,
                    call -> rows.write(
                            call.gid(), call.branch(), call.operation().name()),
                    sessions::flushStatements,
                    Optional.empty());
        }
    };

    abstract Writes register(GenericApplicationContext context, DataSource source) throws Exception;

    /** @param unseen runs a statement that bypasses Coordkit; empty if none does */
    record Writes(Counter counter, Consumer<BranchCall> effect, Runnable flush, Optional<Consumer<String>> unseen) {}

    interface Counter {
        void add(int id, int change);
    }

    interface Rows {
        @Update("UPDATE total SET tries = tries + #{param2} WHERE id = #{param1}")
        void add(int id, int change);

        @Insert("INSERT INTO effects VALUES (NULL, #{param1}, #{param2}, #{param3})")
        void write(String gid, String branch, String operation);
    }
}
