package io.coordkit.product.facade;

import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.TestServer;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The lock servers of a {@link Stack}. As in the quick starts, Redis has no persistence. So a restart loses its locks.
 *
 * @param redis a primary and a replica behind one address, unless the stack has Redlock or etcd
 * @param others the servers of Redlock or etcd
 */
record LockStore(Optional<RedisEndpoint> redis, List<? extends TestServer> others) implements AutoCloseable {
    static LockStore start(Stack stack) {
        return switch (stack) {
            case MYSQL_REDIS, MYSQL_LAST_RESOURCE, POSTGRESQL_REDIS, MARIADB_REDIS ->
                new LockStore(Optional.of(RedisEndpoint.start()), List.of());
            case MYSQL_REDLOCK -> new LockStore(Optional.empty(), RedisServer.startSeveral(3));
            case MYSQL_ETCD -> new LockStore(Optional.empty(), List.of(EtcdServer.start()));
        };
    }

    /** The servers that grant locks now. */
    List<? extends TestServer> servers() {
        return redis.isPresent() ? List.of(redis.get().primary()) : others;
    }

    /** Those to which clients connect. */
    List<Integer> ports() {
        return redis.map(endpoint -> List.of(URI.create(endpoint.uri()).getPort()))
                .orElseGet(() -> others.stream().map(TestServer::port).toList());
    }

    @Override
    public void close() {
        redis.ifPresent(RedisEndpoint::close);
        others.forEach(TestServer::close);
    }
}
