package examples.bank;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jpa.EntityManagerFactoryBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;

/** Makes one transfer that commits, and one that fails after it has written to one of the two databases. */
@SpringBootApplication
public class Bank {
    @Bean
    @Primary
    @ConfigurationProperties("bank.north")
    DataSource north() {
        return new HikariDataSource();
    }

    @Bean
    @ConfigurationProperties("bank.south")
    DataSource south() {
        return new HikariDataSource();
    }

    @Bean
    @Primary
    LocalContainerEntityManagerFactoryBean entityManagerFactory(EntityManagerFactoryBuilder jpa) {
        return jpa.dataSource(north())
                .packages(Account.class)
                .persistenceUnit("north")
                .build();
    }

    @Bean
    LocalContainerEntityManagerFactoryBean southUnit(EntityManagerFactoryBuilder jpa) {
        return jpa.dataSource(south())
                .packages(Account.class)
                .persistenceUnit("south")
                .build();
    }

    public static void main(String[] args) {
        try (ConfigurableApplicationContext application = SpringApplication.run(Bank.class, args)) {
            Transfers transfers = application.getBean(Transfers.class);
            transfers.openAccounts();
            for (int i = 0; i < 2; i++) {
                try {
                    transfers.transfer("Ann", "Bob", 70);
                } catch (IllegalStateException e) {
                    System.out.println("Refused: " + e.getMessage());
                }
                System.out.println(transfers.balances());
            }
        }
    }
}
