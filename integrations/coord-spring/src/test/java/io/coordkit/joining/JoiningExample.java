package io.coordkit.joining;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.twophase.XaDatabase;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The examples of docs/guides/two-phase-commit.md and coming-from.md. */
class JoiningExample {
    @Bean
    @Primary
    DataSource north(@Qualifier("northPool") HikariDataSource pool) {
        return XaDatabase.joining("north", pool);
    }

    @Bean
    DataSource south(@Qualifier("southPool") HikariDataSource pool) {
        return XaDatabase.joining("south", pool);
    }

    /** A repository that knows nothing of Coordkit. */
    static class Accounts {
        private final JdbcTemplate sql;

        Accounts(DataSource source) {
            this.sql = new JdbcTemplate(source);
        }

        @Transactional
        public void add(String name, int amount) {
            sql.update("UPDATE account SET balance = balance + ? WHERE name = ?", amount, name);
        }
    }

    static Outcome<Integer> transfer(TwoPhase twoPhase, String gid, Accounts north, Accounts south, int amount)
            throws InterruptedException {
        Outcome<Integer> outcome = twoPhase.begin(gid).run(tx -> {
            north.add("ann", -amount);
            south.add("bob", amount);
            return amount;
        });
        return outcome;
    }
}
