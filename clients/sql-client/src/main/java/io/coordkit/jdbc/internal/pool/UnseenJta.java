package io.coordkit.jdbc.internal.pool;

import io.coordkit.ConfigurationException;
import java.sql.SQLException;

/** The rejection of a pool that takes part in JTA, while Coordkit does not have the manager. Stateless. */
public final class UnseenJta {
    private UnseenJta() {}

    /** Whether Agroal rejects a sound connection, because this thread has a JTA transaction. */
    public static boolean isRefusal(SQLException failure) {
        return "Deferred enlistment not supported".equals(failure.getMessage());
    }

    public static ConfigurationException refusal() {
        return new ConfigurationException("The pool takes part in JTA, but Coordkit does not have the transaction"
                + " manager. A lock would be released before the commit, and a failed step would keep the writes of"
                + " its @Transactional methods. Add the module coord-jta, and give Coordkit"
                + " Jta.dataSource(pool, transactionManager)");
    }
}
