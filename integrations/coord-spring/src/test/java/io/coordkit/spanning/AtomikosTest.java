package io.coordkit.spanning;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.testkit.server.Servers;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.transaction.jta.JtaTransactionManager;

/** The same application on Atomikos, without Coordkit. */
@Tag("one-boot")
@Tag("extended")
class AtomikosTest extends SpringScenarios {
    static class Jta {
        @Bean(initMethod = "init", destroyMethod = "close")
        UserTransactionManager atomikos() {
            return new UserTransactionManager();
        }

        @Bean
        JtaTransactionManager transactionManager(UserTransactionManager atomikos) {
            return new JtaTransactionManager(atomikos, atomikos);
        }

        @Bean(destroyMethod = "close")
        @Primary
        DataSource north(@Value("${north.jdbc-url}") String url, UserTransactionManager started) {
            return pool("north", url);
        }

        @Bean(destroyMethod = "close")
        DataSource south(@Value("${south.jdbc-url}") String url, UserTransactionManager started) {
            return pool("south", url);
        }

        private static DataSource pool(String name, String url) {
            MysqlXADataSource driver = new MysqlXADataSource();
            driver.setUrl(url + "&pinGlobalTxToPhysicalConnection=true"); // the server cannot join a branch again
            AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
            pool.setUniqueResourceName(name);
            pool.setXaDataSource(driver);
            pool.setMaxPoolSize(10);
            pool.setLocalTransactionMode(true);
            pool.setTestQuery("SELECT 1");
            return pool;
        }
    }

    @Override
    Databases createDatabases() {
        return Databases.on(Servers.shared().mariaDb()::createDatabase);
    }

    @Override
    ConfigurableApplicationContext run() {
        System.setProperty("com.atomikos.icatch.enable_logging", "false");
        System.setProperty("com.atomikos.icatch.registered", "true");
        return Bank.builder(databases, Jta.class, Bank.class)
                .properties("coordkit.enabled=false", "jta-platform=Atomikos")
                .run();
    }
}
