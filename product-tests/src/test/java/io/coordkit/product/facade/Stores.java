package io.coordkit.product.facade;

import io.coordkit.testkit.internal.MissingServer;
import io.coordkit.testkit.server.SqlEndpoint;
import java.util.ArrayList;
import java.util.List;

/**
 * The servers of a {@link Stack}. Each of the two databases has its own primary and replica. One of them will switch
 * over, and the other one will fail over.
 */
final class Stores implements AutoCloseable {
    final Stack stack;
    final LockStore locks;
    final SqlEndpoint north;
    final SqlEndpoint south;
    final SqlEndpoint switching;
    final SqlEndpoint failing;

    private final List<Runnable> closers = new ArrayList<>();

    /** MariaDB stands in where this machine has no MySQL. */
    boolean isMariaDb;

    Stores(Stack stack, boolean northFailsOver) {
        this.stack = stack;
        isMariaDb = stack == Stack.MARIADB_REDIS;
        try {
            switching = startDatabase(false);
            closers.add(switching::close);
            failing = startDatabase(true);
            closers.add(failing::close);
            locks = LockStore.start(stack);
            closers.add(locks::close);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        north = northFailsOver ? failing : switching;
        south = northFailsOver ? switching : failing;
    }

    /** A planned switchover of MySQL must be safe with its default, asynchronous replication. */
    private SqlEndpoint startDatabase(boolean isSemiSync) {
        if (!stack.isMySql()) {
            return SqlEndpoint.postgreSqlSynchronous();
        }
        if (!isMariaDb) {
            try {
                return isSemiSync ? SqlEndpoint.mySqlSemiSync() : SqlEndpoint.mySql();
            } catch (MissingServer noMySql) { // on CI, a missing server throws another exception, and fails the test
                if (stack == Stack.MYSQL_LAST_RESOURCE) {
                    throw noMySql; // MariaDB prepares every branch
                }
                isMariaDb = true;
            }
        }
        return isSemiSync ? SqlEndpoint.mariaDbSemiSync() : SqlEndpoint.mariaDb();
    }

    String nameOf(SqlEndpoint database) {
        return database == north ? "north" : "south";
    }

    String describe() {
        String database = isMariaDb ? "MariaDB" : stack.isMySql() ? "MySQL" : "PostgreSQL";
        String lockStore = stack == Stack.MYSQL_ETCD ? "etcd" : "Redis";
        return (isMariaDb && stack != Stack.MARIADB_REDIS
                        ? "**MariaDB stood in for MySQL,** which is missing here. "
                        : "")
                + "Servers: " + database + " " + north.first().version() + " and " + lockStore + " "
                + locks.servers().get(0).version() + ".";
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
