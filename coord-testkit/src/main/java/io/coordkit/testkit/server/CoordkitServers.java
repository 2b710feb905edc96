package io.coordkit.testkit.server;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A JUnit annotation that injects running servers as parameters of test methods, lifecycle methods and constructors. A
 * parameter can have one of these types:
 *
 * <ul>
 *   <li>{@link RedisServer}, {@link RedisSentinels}, {@link RedisCluster}, {@link EtcdServer}, {@link ZooKeeperServer},
 *       {@link MariaDbServer}, {@link MySqlServer}, {@link PostgreSqlServer} or {@link H2Databases}
 *   <li>{@link Servers}, which provides all other servers. That class also describes where servers come from.
 *   <li>{@link io.coordkit.lock.LockClient}: a new lock client on Redis, etcd or ZooKeeper, which is closed after the
 *       test
 * </ul>
 *
 * <p>On a class, the annotation applies to all its tests and nested classes. An annotation on a method or parameter
 * overrides the annotation on the class. A server starts when a test first needs it. If the server cannot be started,
 * the test fails and the message says what is missing.
 */
@Documented
@Inherited
@ExtendWith(ServerParameters.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.PARAMETER})
public @interface CoordkitServers {

    /**
     * Whether each test gets servers of its own. The test may kill these servers, and they end after the test. If a
     * {@code @BeforeAll} method requests servers, all tests of the class use the same ones, which end after the class.
     *
     * <p>By default, all tests of the JVM share their servers. These tests must not stop the servers, and must use
     * unique names for their data.
     */
    boolean own() default false;

    /**
     * The store for parameters of type {@link io.coordkit.lock.LockClient}: {@code redis}, {@code etcd} or {@code zk}.
     * This is needed only if the lock modules of several of these stores are on the class path.
     */
    String locks() default "";
}
