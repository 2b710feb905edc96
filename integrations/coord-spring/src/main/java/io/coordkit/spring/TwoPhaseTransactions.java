package io.coordkit.spring;

import io.coordkit.spring.internal.transaction.JoiningManager;
import io.coordkit.spring.internal.transaction.ManagerListeners;
import io.coordkit.txn.TwoPhase;
import java.util.Optional;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Transactions over several databases for Spring applications without Spring Boot. With Spring Boot, declare the databases
 * with {@code app:} instead, and the starter creates the manager.
 */
public final class TwoPhaseTransactions {
    private TwoPhaseTransactions() {}

    /**
     * Returns a manager whose transactions cover all data sources of {@code XaDatabase.joining} that this coordinator knows.
     * One database commits in one phase, and several by two-phase commit. Inside the body of {@code run}, it joins that
     * transaction. It serves {@code JdbcTemplate}, MyBatis and jOOQ; JPA needs the starter. Needs {@code spring-jdbc}.
     * Thread-safe.
     */
    public static PlatformTransactionManager manager(TwoPhase coordinator) {
        Optional<TwoPhase> given = Optional.of(coordinator);
        return ManagerListeners.watched(new JoiningManager(() -> given));
    }
}
