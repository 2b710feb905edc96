package io.coordkit.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.internal.SetUpSql;
import io.coordkit.testkit.server.PgBouncer;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Rule S2: pools without auto-commit, and SERIALIZABLE by default. On PostgreSQL, they connect to a PgBouncer. */
final class StrictSetUp implements ConnectionSetUp {
    private final SchemaAccount account;
    private final HikariPools pools = new HikariPools();
    /** Not a shared one, because that would keep the sessions of all earlier accounts open. */
    private final @Nullable PgBouncer bouncer;

    StrictSetUp(SchemaAccount account) {
        this.account = account;
        if (account.server() instanceof PostgreSqlServer server) {
            account.execute("ALTER ROLE CURRENT_USER SET default_transaction_isolation = 'serializable'");
            bouncer = PgBouncer.start(server);
        } else {
            bouncer = null;
        }
    }

    @Override
    public <T> T open(Function<DataSource, T> backend) {
        return backend.apply(pools.open(jdbcUrl(), config -> {
            config.setAutoCommit(false);
            if (!account.isOnPostgreSql()) {
                config.setTransactionIsolation("TRANSACTION_SERIALIZABLE"); // their accounts have no defaults
            }
        }));
    }

    @Override
    public String jdbcUrl() {
        return bouncer == null ? account.jdbcUrl() : bouncer.inFrontOf(account.jdbcUrl());
    }

    /** PgBouncer uses its sessions in turn, so one client sees them all. */
    @Override
    public void verify() {
        if (bouncer == null) {
            return;
        }
        String failure = "The sessions of " + account + " could not be checked";
        String expected = SetUpSql.run(account.jdbcUrl(), failure, account::settings);
        SetUpSql.run(jdbcUrl(), failure, next -> {
            String count = "SELECT count(*) FROM pg_stat_activity WHERE usename = current_user";
            for (int i = Integer.parseInt(account.query(count).get(0)); i > 0; i--) {
                assertThat(account.settings(next))
                        .as("the settings that the next client of PgBouncer gets")
                        .isEqualTo(expected);
            }
            return true;
        });
    }

    @Override
    public void close() {
        pools.close();
        if (bouncer != null) {
            bouncer.close();
        }
    }
}
