package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.lettuce.core.AbstractRedisClient;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gets Lettuce clients from Spring's connection factories. A factory closes its own client whenever the context is
 * stopped or paused, and at the end before the executors have finished their tasks. So the factory creates a second
 * client for Coordkit, with the same settings and threads. This class can be loaded without Spring Data Redis.
 * Thread-safe.
 */
final class SpringDataRedis {
    static final String FACTORY = "org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory";

    /** A protected method of the factory. No public one returns all that is needed for an equal client. */
    static final String CREATE_CLIENT = "createClient";

    private static final String CLIENT_OF = "coordkitClientOf:";
    private static final String FIXED_NODES = "spring.data.redis.masterreplica.nodes";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Map<String, Object> clients = new ConcurrentHashMap<>();
    private final Map<Object, String> addresses = new ConcurrentHashMap<>();

    SpringDataRedis(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /**
     * Replaces a connection factory by a client. Spring closes it after the beans that depend on the returned name.
     * Other beans are returned as they are.
     *
     * @param key the property that names the bean, for messages
     */
    NamedBeanHolder<?> withLastingClient(String key, NamedBeanHolder<?> bean) {
        if (!isFactory(bean.getBeanInstance(), beans)) {
            return bean;
        }
        // The client for these nodes has no address.
        if (Binder.get(environment)
                .bind(FIXED_NODES, Bindable.listOf(String.class))
                .isBound()) {
            throw new ConfigurationException(key + " names the Redis client of the application, but " + FIXED_NODES
                    + " does not tell which server is the primary. Set " + key
                    + " to the address of the primary, such as redis://host:6379, or use sentinels");
        }
        String name = CLIENT_OF + bean.getBeanName();
        beans.registerDependentBean(bean.getBeanName(), name);
        Object client = clients.computeIfAbsent(name, absent -> Lettuce.create(bean.getBeanInstance(), name, beans));
        addresses.put(client, Lettuce.address(bean.getBeanInstance()));
        return new NamedBeanHolder<>(name, client);
    }

    /** Returns the address of a client from {@link #withLastingClient}, as coordctl writes it. */
    Optional<String> address(Object client) {
        return Optional.ofNullable(addresses.get(client));
    }

    /** Returns whether the application has built a bean on the factory's own client, as far as Spring knows. */
    static boolean isUsedBy(String name, ConfigurableListableBeanFactory beans) {
        return isUsedBy(name, beans, new HashSet<>());
    }

    private static boolean isUsedBy(String name, ConfigurableListableBeanFactory beans, Set<String> seen) {
        return !name.startsWith(CLIENT_OF)
                && seen.add(name)
                && Stream.of(beans.getDependenciesForBean(name))
                        .anyMatch(each -> isFactory(beans.getSingleton(each), beans) || isUsedBy(each, beans, seen));
    }

    private static boolean isFactory(@Nullable Object bean, ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(FACTORY, loader)
                && ClassUtils.resolveClassName(FACTORY, loader).isInstance(bean);
    }

    /** Is only loaded if Spring Data Redis is on the class path. */
    private static final class Lettuce {
        static String address(Object bean) {
            LettuceConnectionFactory factory = (LettuceConnectionFactory) bean;
            String scheme = factory.isUseSsl() ? "rediss" : "redis";
            RedisSentinelConfiguration sentinel = factory.getSentinelConfiguration();
            RedisClusterConfiguration cluster = factory.getClusterConfiguration();
            if (sentinel != null) {
                return scheme + "+sentinel://" + hosts(sentinel.getSentinels()) + "/"
                        + Objects.requireNonNull(sentinel.getMaster()).getName() + "/" + factory.getDatabase();
            }
            return cluster != null
                    ? scheme + "+cluster://" + hosts(cluster.getClusterNodes())
                    : scheme + "://" + factory.getHostName() + ":" + factory.getPort() + "/" + factory.getDatabase();
        }

        private static String hosts(Set<RedisNode> nodes) {
            return nodes.stream().map(RedisNode::asString).collect(Collectors.joining(","));
        }

        static Object create(Object bean, String name, ConfigurableListableBeanFactory beans) {
            LettuceConnectionFactory factory = (LettuceConnectionFactory) bean;
            Method create =
                    Objects.requireNonNull(ReflectionUtils.findMethod(LettuceConnectionFactory.class, CREATE_CLIENT));
            ReflectionUtils.makeAccessible(create);
            AbstractRedisClient client =
                    (AbstractRedisClient) Objects.requireNonNull(ReflectionUtils.invokeMethod(create, factory));
            Duration timeout = factory.getClientConfiguration().getShutdownTimeout();
            ((DefaultSingletonBeanRegistry) beans)
                    .registerDisposableBean(name, () -> client.shutdown(Duration.ZERO, timeout));
            return client;
        }
    }
}
