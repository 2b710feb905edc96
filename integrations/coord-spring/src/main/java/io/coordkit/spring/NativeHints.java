package io.coordkit.spring;

import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.lock.FencedLock;
import io.coordkit.spring.internal.fresh.WatchingProxy;
import java.sql.Array;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;

/**
 * What a native image needs to know: scripts and SQL files, proxies for connections and locks, and the classes whose methods are
 * called by name.
 */
final class NativeHints implements RuntimeHintsRegistrar {
    private static final String COLLECTION = "org.hibernate.collection.spi.Persistent";
    private static final List<Class<?>> PROXIES = List.of(
            Connection.class,
            Statement.class,
            PreparedStatement.class,
            CallableStatement.class,
            ResultSet.class,
            Array.class,
            DatabaseMetaData.class);
    /** Data sources for two-phase commit, and types for the check of MySQL's settings. */
    private static final List<String> DRIVERS = List.of(
            "com.mysql.cj.jdbc.MysqlXADataSource",
            "org.postgresql.xa.PGXADataSource",
            "org.h2.jdbcx.JdbcDataSource",
            "org.postgresql.PGConnection",
            "org.postgresql.util.PSQLWarning",
            "org.postgresql.util.ServerErrorMessage",
            "com.zaxxer.hikari.HikariDataSource",
            "com.zaxxer.hikari.pool.HikariPool",
            "org.apache.tomcat.jdbc.pool.DataSource",
            "org.apache.commons.dbcp2.BasicDataSource",
            "com.alibaba.druid.pool.DruidDataSource",
            "com.mysql.cj.jdbc.JdbcConnection",
            "com.mysql.cj.jdbc.JdbcPropertySetImpl",
            "com.mysql.cj.conf.BooleanProperty");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources().registerPattern("io/coordkit/**/*.lua").registerPattern("io/coordkit/**/*.sql");
        PROXIES.forEach(type -> hints.proxies().registerJdkProxy(type));
        hints.proxies()
                .registerJdkProxy(Connection.class, SnapshotWatch.Watched.class)
                .registerJdkProxy(AopProxyUtils.completeJdkProxyInterfaces(DataSource.class, WatchingProxy.class));
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader, "org.mybatis.spring.SqlSessionHolder", MemberCategory.INVOKE_PUBLIC_METHODS);
        if (ClassUtils.isPresent(COLLECTION + "Collection", classLoader)) {
            hints.proxies().registerJdkProxy(TypeReference.of(COLLECTION + "Collection"));
            hints.reflection()
                    .registerType(
                            TypeReference.of("org.hibernate.query.SelectionQuery"),
                            MemberCategory.INVOKE_PUBLIC_METHODS);
            for (String kind : List.of("Bag", "List", "Set", "SortedSet", "Map", "SortedMap")) {
                Stream.of(ClassUtils.resolveClassName(COLLECTION + kind, classLoader)
                                .getDeclaredFields())
                        .forEach(hints.reflection()::registerField);
            }
        }
        if (ClassUtils.isPresent(DistributedLockProxy.DISTRIBUTED_LOCK, classLoader)) {
            hints.proxies()
                    .registerJdkProxy(
                            TypeReference.of(DistributedLockProxy.DISTRIBUTED_LOCK),
                            TypeReference.of(FencedLock.class));
            for (Class<?> type : List.of(Lock.class, FencedLock.class)) {
                hints.reflection().registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
        for (String driver : DRIVERS) {
            hints.reflection()
                    .registerTypeIfPresent(
                            classLoader,
                            driver,
                            MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS,
                            MemberCategory.INVOKE_PUBLIC_METHODS);
        }
        for (String manager :
                List.of("jdbc.datasource.DataSourceTransactionManager", "orm.jpa.JpaTransactionManager")) {
            hints.reflection()
                    .registerTypeIfPresent(
                            classLoader, "org.springframework." + manager, MemberCategory.INVOKE_PUBLIC_METHODS);
        }
        hints.resources().registerPattern("io/coordkit/console/internal/web/page/*");
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader,
                        SpringDataRedis.FACTORY,
                        type -> type.withMethod(SpringDataRedis.CREATE_CLIENT, List.of(), ExecutableMode.INVOKE));
    }
}
