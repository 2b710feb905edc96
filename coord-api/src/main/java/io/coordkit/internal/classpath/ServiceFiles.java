package io.coordkit.internal.classpath;

import io.coordkit.ConfigurationException;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Explains why {@link ServiceLoader} has not found a module. Either the module is missing, or the application's build
 * has merged several jars and kept only one of the service files that have the same name.
 */
public final class ServiceFiles {

    /** The classes that the service files of all Coordkit modules list. */
    public static final List<String> PROVIDERS = List.of(
            "io.coordkit.id.etcd.EtcdRangeProvider$Service",
            "io.coordkit.id.etcd.EtcdWorkerLeaseProvider$Service",
            "io.coordkit.id.redis.RedisRangeProvider$Service",
            "io.coordkit.id.redis.RedisWorkerLeaseProvider$Service",
            "io.coordkit.id.segment.SegmentProvider$Service",
            "io.coordkit.id.snowflake.SnowflakeProvider$Service",
            "io.coordkit.id.sql.SqlRangeProvider$Service",
            "io.coordkit.id.sql.SqlWorkerLeaseProvider$Service",
            "io.coordkit.id.zookeeper.ZooKeeperWorkerLeaseProvider$Service",
            "io.coordkit.jdbc.internal.ReservedConnectionKeeper",
            "io.coordkit.kafka.internal.KafkaDestinationProvider",
            "io.coordkit.lock.etcd.EtcdLockProvider$Service",
            "io.coordkit.lock.memory.MemoryLockProvider$Service",
            "io.coordkit.lock.redis.RedisLockProvider$Service",
            "io.coordkit.lock.redlock.RedlockLockProvider$Service",
            "io.coordkit.lock.sql.SqlLockProvider$Service",
            "io.coordkit.lock.zookeeper.ZooKeeperLockProvider$Service",
            "io.coordkit.redis.lettuce.LettuceProvider$Service",
            "io.coordkit.redis.redisson.internal.RedissonProvider",
            "io.coordkit.spring.internal.transaction.SpringFramework",
            "io.coordkit.txn.grpc.GrpcDestinationProvider$Service",
            "io.coordkit.txn.grpc.GrpcEndpointProvider$Service",
            "io.coordkit.txn.grpc.GrpcSagaEndpointProvider$Service",
            "io.coordkit.txn.http.HttpDestinationProvider$Service",
            "io.coordkit.txn.http.HttpEndpointProvider$Service",
            "io.coordkit.txn.http.HttpSagaEndpointProvider$Service",
            "io.coordkit.txn.outbox.SettingsOutboxProvider$Service",
            "io.coordkit.txn.saga.SettingsSagaProvider$Service",
            "io.coordkit.txn.tcc.SettingsTccProvider$Service",
            "io.coordkit.txn.twophase.SettingsTwoPhaseProvider$Service");

    private ServiceFiles() {}

    /**
     * Returns the exception for a provider that was not found.
     *
     * @param moduleMissing the message if the service files for this type are complete
     */
    public static ConfigurationException notFound(Class<?> type, String moduleMissing) {
        List<String> listed = ServiceLoader.load(type).stream()
                .map(provider -> provider.type().getName())
                .toList();
        List<String> lost = PROVIDERS.stream()
                .filter(name -> !listed.contains(name) && isPresent(name, type))
                .toList();
        if (lost.isEmpty()) {
            return new ConfigurationException(moduleMissing);
        }
        return new ConfigurationException("A service file is incomplete: META-INF/services/" + type.getName()
                + " does not list " + String.join(", ", lost) + ", although the class path has that code."
                + " This happens when a build merges several jars into one. Let it merge the service files too:"
                + " use ServicesResourceTransformer with Maven's Shade plugin, or mergeServiceFiles() with Gradle's"
                + " Shadow plugin");
    }

    private static boolean isPresent(String provider, Class<?> type) {
        try {
            return type.isAssignableFrom(
                    Class.forName(provider, false, Thread.currentThread().getContextClassLoader()));
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }
}
