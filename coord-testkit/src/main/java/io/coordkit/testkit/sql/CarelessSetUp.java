package io.coordkit.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import javax.sql.DataSource;

/** Rule S1: pools that hand out each connection as its last user has left it. */
final class CarelessSetUp implements ConnectionSetUp {
    private final SchemaAccount account;
    private final LastUser lastUser;
    private final Queue<CarelessPool> pools = new ConcurrentLinkedQueue<>();

    CarelessSetUp(SchemaAccount account) {
        this.account = account;
        this.lastUser = new LastUser(account);
        lastUser.createTable();
    }

    @Override
    public <T> T open(Function<DataSource, T> backend) {
        CarelessPool pool = new CarelessPool(account, lastUser);
        pools.add(pool);
        T opened = backend.apply(pool);
        pool.allowOtherSchema();
        return opened;
    }

    @Override
    public String jdbcUrl() {
        return account.jdbcUrl();
    }

    @Override
    public void verify() {
        assertThat(lastUser.committedWrites())
                .as("writes of abandoned transactions that the backend has committed")
                .isZero();
        assertThat(pools.stream().flatMap(pool -> pool.changes().stream()).distinct())
                .as("connections that went back to the pool in another state than they came")
                .isEmpty();
    }

    @Override
    public void close() {
        pools.forEach(CarelessPool::shutDown);
    }
}
