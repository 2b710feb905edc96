package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.internal.BeanNames;
import io.grpc.Channel;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.util.ClassUtils;

/**
 * Finds the application's own clients for values such as {@code app:redis}. Each of the words {@code redis},
 * {@code database}, {@code etcd} and {@code zookeeper} means the only or primary bean of the client's type. Any other
 * word is the name of a bean.
 */
final class ApplicationClients {
    static final String PREFIX = BeanNames.CLIENT_PREFIX;
    private static final String TRANSACTION_AWARE =
            "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";

    /** The keys of the databases in which Coordkit shares transactions with the application. */
    private static final List<String> JOINING = List.of("coordkit.outbox.database", "coordkit.sagas.database");

    private static final String CHANNEL = "io.grpc.Channel";
    private static final Map<String, List<String>> TYPES = Map.of(
            "redis",
                    List.of(
                            SpringDataRedis.FACTORY,
                            "org.redisson.api.RedissonClient",
                            "io.lettuce.core.AbstractRedisClient"),
            "database", List.of("javax.sql.DataSource"),
            "etcd", List.of("io.etcd.jetcd.Client"),
            "zookeeper", List.of("org.apache.curator.framework.CuratorFramework"));

    private final ConfigurableListableBeanFactory beans;
    private final SpringDataRedis redis;

    ApplicationClients(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.redis = new SpringDataRedis(beans, environment);
    }

    /** Returns the types of clients that are on the class path. */
    static Stream<Class<?>> types(ConfigurableListableBeanFactory beans) {
        return Stream.concat(TYPES.values().stream().flatMap(List::stream), Stream.of(CHANNEL))
                .filter(type -> ClassUtils.isPresent(type, beans.getBeanClassLoader()))
                .map(type -> ClassUtils.resolveClassName(type, beans.getBeanClassLoader()));
    }

    /**
     * Returns the client to which a value refers.
     *
     * @param key the property with this value, for messages
     * @param user the name of the bean that uses the client. Spring then closes that bean before the client
     */
    Object find(String key, String value, String user) {
        String word = value.substring(PREFIX.length());
        NamedBeanHolder<?> found = TYPES.containsKey(word) ? byType(key, word) : byName(key, word);
        found = redis.withLastingClient(key, found);
        beans.registerDependentBean(found.getBeanName(), user);
        Object client = found.getBeanInstance();
        if (isPresent(TRANSACTION_AWARE)) {
            client = Jdbc.unwrapped(client, JOINING.contains(key));
        }
        return isPresent(CHANNEL) ? Grpc.observed(client, beans.getBeanProvider(ObservationRegistry.class)) : client;
    }

    /** Returns the address of a result of {@link #find}, if only Spring knows it. */
    Optional<String> address(Object client) {
        return redis.address(client);
    }

    /** Returns the settings of the only or primary factory of Kafka's producers. Empty if there is none. */
    Map<String, Object> kafkaProducer() {
        return isPresent("org.springframework.kafka.core.ProducerFactory") ? Kafka.producerSettings(beans) : Map.of();
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, beans.getBeanClassLoader());
    }

    private NamedBeanHolder<?> byType(String key, String word) {
        for (String type : TYPES.getOrDefault(word, List.of())) {
            if (isPresent(type)) {
                try {
                    return beans.resolveNamedBean(ClassUtils.resolveClassName(type, beans.getBeanClassLoader()));
                } catch (NoUniqueBeanDefinitionException e) {
                    throw new ConfigurationException(
                            key + " is " + PREFIX + word + ", but there are several such beans: "
                                    + e.getBeanNamesFound() + ". Write " + PREFIX + " and the name of one of them");
                } catch (NoSuchBeanDefinitionException e) {
                    // Perhaps there is a client of another library.
                }
            }
        }
        throw new ConfigurationException(key + " is " + PREFIX + word + ", but the application has no such client. "
                + howToAdd(word) + ". Or write the address of the store");
    }

    private static String howToAdd(String word) {
        return switch (word) {
            case "database" -> "Add spring-boot-starter-jdbc, and set spring.datasource.url";
            case "redis" -> "Add spring-boot-starter-data-redis";
            default -> "Define a bean of type " + String.join(" or ", TYPES.getOrDefault(word, List.of()));
        };
    }

    private NamedBeanHolder<?> byName(String key, String name) {
        if (!beans.containsBean(name)) {
            throw new ConfigurationException(
                    key + " is " + PREFIX + name + ", but there is no bean of that name. Write one of "
                            + TYPES.keySet().stream().sorted().toList() + " or the name of a bean after " + PREFIX);
        }
        return new NamedBeanHolder<>(name, beans.getBean(name));
    }

    /** Is only loaded if {@code spring-jdbc} is on the class path. */
    private static final class Jdbc {
        /**
         * Removes Spring's proxies for transactions. Coordkit's statements join no transaction, and its components
         * share their reserved connections only if they have the pool itself.
         *
         * @param isJoining whether they do join transactions. Managers bind those to the lazy proxy, so that one stays
         */
        static Object unwrapped(Object client, boolean isJoining) {
            boolean isForTransactions = client instanceof TransactionAwareDataSourceProxy
                    || (!isJoining && ClassUtils.getUserClass(client) == LazyConnectionDataSourceProxy.class);
            DataSource target = isForTransactions ? ((DelegatingDataSource) client).getTargetDataSource() : null;
            return target == null ? client : unwrapped(target, isJoining);
        }
    }

    /** Is only loaded if {@code spring-kafka} is on the class path. */
    private static final class Kafka {
        /** Unlike the properties, the factory also knows SSL bundles, service connections and customizers. */
        static Map<String, Object> producerSettings(ConfigurableListableBeanFactory beans) {
            ProducerFactory<?, ?> factory =
                    beans.getBeanProvider(ProducerFactory.class).getIfUnique();
            return factory == null ? Map.of() : factory.getConfigurationProperties();
        }
    }

    /** Is only loaded if gRPC is on the class path. */
    private static final class Grpc {
        static Object observed(Object client, ObjectProvider<ObservationRegistry> observations) {
            ObservationRegistry registry = observations.getIfUnique();
            return client instanceof Channel channel && registry != null
                    ? BranchTraces.observed(channel, registry)
                    : client;
        }
    }
}
