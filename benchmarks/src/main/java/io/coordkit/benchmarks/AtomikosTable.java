package io.coordkit.benchmarks;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.mysql.cj.jdbc.MysqlXADataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.SqlServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.logging.LogManager;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Compares how many {@code @Transactional} transfers per second one Spring application makes with Coordkit and with
 * Atomikos. Each loads a random entity in each of two MySQL servers, and changes it. It runs in a JVM of its own, because
 * Coordkit's module for Spring would change the other benchmarks.
 */
final class AtomikosTable {
    private static final int THREADS = 16;
    private static final List<String> DATABASES = List.of("north", "south");

    private AtomikosTable() {}

    /** Threads of Atomikos would keep the process alive. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            System.exit(1);
        });
        run(arguments[0].equals("direct"));
        System.exit(0);
    }

    private static void run(boolean isDirect) throws Exception {
        LogManager.getLogManager().reset();
        Path log = Files.createTempDirectory("atomikos");
        System.setProperty("com.atomikos.icatch.log_base_dir", log.toString());
        System.setProperty("com.atomikos.icatch.registered", "true");
        try (Network network = isDirect ? Network.direct() : Network.delayed();
                SqlServer north = Database.MYSQL.start();
                SqlServer south = Database.MYSQL.start()) {
            // MySQL's driver takes servers with the same host name for one server, and would join their branches.
            List<String> urls = List.of(
                    network.createDatabase(north, "bank"),
                    network.createDatabase(south, "bank").replace("127.0.0.1", "localhost"));
            for (String url : urls) {
                Bank.create(url).close();
            }
            measure(urls).tellParent();
        } finally {
            Directories.delete(log);
        }
    }

    private static Comparison measure(List<String> urls) throws Exception {
        LongAdder done = new LongAdder();
        try (var coordkit = start(true, urls);
                var atomikos = start(false, urls)) {
            Comparison result = Comparison.ofRates(
                    THREADS, workers(coordkit, done), workers(atomikos, done), Duration.ofMinutes(1));
            TwoPhaseTransfer.checkBalances(urls, done.sum());
            return result;
        }
    }

    /** Each thread has its own accounts, so no update is lost without row locks. */
    private static Rounds.Workers workers(ConfigurableApplicationContext application, LongAdder done) {
        Transfers transfers = application.getBean(Transfers.class);
        return thread -> () -> {
            transfers.deposit(Bank.anyAccount() / THREADS * THREADS + thread);
            done.increment();
        };
    }

    private static ConfigurableApplicationContext start(boolean isCoordkit, List<String> urls) {
        String others = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !isCoordkit || !name.startsWith("io.coordkit."))
                .collect(Collectors.joining(","));
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.autoconfigure.exclude=" + others,
                        "coordkit.two-phase.log=app:north",
                        "coordkit.two-phase.databases.north.jdbc-url=app:north",
                        "coordkit.two-phase.databases.south.jdbc-url=app:south")
                .initializers((GenericApplicationContext beans) -> register(beans, isCoordkit, urls))
                .run();
    }

    private static void register(GenericApplicationContext beans, boolean isCoordkit, List<String> urls) {
        for (String name : DATABASES) {
            String url = urls.get(DATABASES.indexOf(name));
            beans.registerBean(name, DataSource.class, () -> isCoordkit ? hikari(url) : atomikos(name, url));
            beans.registerBean(
                    name + "Unit",
                    LocalContainerEntityManagerFactoryBean.class,
                    () -> unit(name, beans.getBean(name, DataSource.class), isCoordkit));
        }
        if (!isCoordkit) {
            beans.registerBean(UserTransactionManager.class);
            beans.registerBean(JtaTransactionManager.class, () -> {
                UserTransactionManager jta = beans.getBean(UserTransactionManager.class);
                return new JtaTransactionManager(jta, jta);
            });
        }
    }

    private static DataSource hikari(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    private static DataSource atomikos(String name, String url) {
        MysqlXADataSource driver = new MysqlXADataSource();
        driver.setUrl(url + "&pinGlobalTxToPhysicalConnection=true"); // MySQL cannot join a branch again
        AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
        pool.setUniqueResourceName(name);
        pool.setXaDataSource(driver);
        pool.setMaxPoolSize(2 * THREADS);
        pool.setLocalTransactionMode(true);
        return pool;
    }

    private static LocalContainerEntityManagerFactoryBean unit(String name, DataSource source, boolean isCoordkit) {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setPersistenceUnitName(name);
        unit.setJtaDataSource(source);
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
        if (!isCoordkit) {
            unit.getJpaPropertyMap().put("hibernate.transaction.jta.platform", "Atomikos");
            // As with Coordkit. By default, each statement would end its branch, and the next one would resume it.
            unit.getJpaPropertyMap()
                    .put("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
        }
        return unit;
    }

    @EnableAutoConfiguration
    @EnableTransactionManagement
    @Import(Transfers.class)
    static class Application {}

    @Entity
    @Table(name = "account")
    static class Account {
        @Id
        int id;

        long balance;
    }

    @SuppressWarnings("NullAway.Init") // Spring sets the fields
    static class Transfers {
        @PersistenceContext(unitName = "north")
        EntityManager north;

        @PersistenceContext(unitName = "south")
        EntityManager south;

        @Transactional
        public void deposit(int account) {
            north.find(Account.class, account).balance++;
            south.find(Account.class, account).balance++;
        }
    }
}
