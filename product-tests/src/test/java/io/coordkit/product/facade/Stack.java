package io.coordkit.product.facade;

import java.util.Locale;
import java.util.Map;

/** A database and a lock store. */
enum Stack {
    MYSQL_REDIS("MySQL with Redis", "redis"),
    MYSQL_REDLOCK("MySQL with Redlock", "redlock"),
    MYSQL_ETCD("MySQL with etcd", "etcd"),
    MYSQL_LAST_RESOURCE("MySQL with Redis and last-resource commit", "redis"),
    POSTGRESQL_REDIS("PostgreSQL with Redis", "redis"),
    /** For the tests of the contract itself, which must need no Docker. */
    MARIADB_REDIS("MariaDB with Redis", "redis");

    final String title;
    final String lockScheme;

    Stack(String title, String lockScheme) {
        this.title = title;
        this.lockScheme = lockScheme;
    }

    /** As in the option {@code STACK}, for example {@code mysql-redis}. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** They replace those of the {@link Mode}. Last-resource commit needs a lease as long as the timeout. */
    Map<String, String> settings() {
        return this == MYSQL_LAST_RESOURCE ? Map.of("coordkit.two-phase.lease", "10s") : Map.of();
    }

    /** MariaDB counts too. */
    boolean isMySql() {
        return this != POSTGRESQL_REDIS;
    }
}
