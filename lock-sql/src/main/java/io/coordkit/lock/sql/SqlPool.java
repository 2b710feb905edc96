package io.coordkit.lock.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.SQLExceptionOverride;
import io.coordkit.internal.sql.StartFailure;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.sql.JdbcUrl;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Opens locks with a connection pool of their own. Stateless. */
final class SqlPool {
    /** Shorter than the time for an answer, so that the pool can report why there is no connection. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    /** Connection broken, database closed. */
    private static final Set<Integer> H2_CONNECTION_LOST = Set.of(90067, 90098, 90121);

    /** Closes broken connections. The pool knows the codes of other databases, but not those of H2. */
    private static final SQLExceptionOverride H2_FAILURES = new SQLExceptionOverride() {
        @java.lang.Override // the interface has a type with the same name
        public Override adjudicate(SQLException failure) {
            return H2_CONNECTION_LOST.contains(failure.getErrorCode()) ? Override.MUST_EVICT : Override.CONTINUE_EVICT;
        }
    };

    private SqlPool() {}

    /**
     * Opens a backend that closes its pool when it is closed.
     *
     * @throws io.coordkit.ConfigurationException if the URL or the database is unsuitable; the message says what to do
     * @throws io.coordkit.BackendUnreachableException if the database does not answer
     */
    static LockBackend open(String url, Optional<String> user, Optional<String> password) {
        String place = "Lock database " + JdbcUrl.place(url);
        HikariDataSource pool = pool(url, user, password, place);
        try {
            return new SqlLockBackend(SqlDatabase.open(pool, place, pool::close));
        } catch (RuntimeException e) {
            pool.close();
            throw e;
        }
    }

    private static HikariDataSource pool(String url, Optional<String> user, Optional<String> password, String place) {
        HikariConfig config = new HikariConfig();
        config.setPoolName("coordkit-lock-sql");
        config.setMaximumPoolSize(SqlDatabase.MOST_CONNECTIONS);
        config.setMinimumIdle(1);
        config.setConnectionTimeout(CONNECT_TIMEOUT.toMillis());
        config.setJdbcUrl(JdbcUrl.bounded(url, CONNECT_TIMEOUT, ANSWER_TIMEOUT));
        if (url.startsWith("jdbc:h2:")) {
            config.setExceptionOverride(H2_FAILURES);
        }
        user.ifPresent(config::setUsername);
        password.ifPresent(config::setPassword);
        try {
            return new HikariDataSource(config);
        } catch (RuntimeException e) { // for example, there is no driver for this URL
            throw StartFailure.of(place, e);
        }
    }
}
