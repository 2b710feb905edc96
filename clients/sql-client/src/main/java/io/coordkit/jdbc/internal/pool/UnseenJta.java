package io.coordkit.jdbc.internal.pool;

import io.coordkit.ConfigurationException;
import java.sql.SQLException;

/** The messages for a pool that takes part in JTA, while Coordkit does not have the manager. Stateless. */
public final class UnseenJta {
    private static final String REMEDY =
            "Add the module coord-jta, and give Coordkit Jta.dataSource(pool, transactionManager)";

    public static final String WARNING =
            "The pool takes part in JTA, but Coordkit does not have the transaction manager. A"
                    + " @Transactional method inside a step commits on its own, also if the step fails. " + REMEDY;

    private UnseenJta() {}

    /** Whether Agroal rejects a sound connection, because this thread has a JTA transaction. */
    public static boolean isRefusal(SQLException failure) {
        return "Deferred enlistment not supported".equals(failure.getMessage());
    }

    public static ConfigurationException refusal() {
        return new ConfigurationException(
                "Coordkit was called inside a JTA transaction, but does not have its manager. " + REMEDY);
    }
}
