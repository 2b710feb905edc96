package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.sql.DataSource;

/**
 * Stands for several processes on one database. Each has a pool of its own with HikariCP's default of 10 connections, so
 * they share nothing but the database and the JVM. Not thread-safe.
 */
final class DefaultPools implements AutoCloseable {
    private final String url;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    DefaultPools(String url) {
        this.url = url;
    }

    DataSource open() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        closers.push(pool::close);
        return pool;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
