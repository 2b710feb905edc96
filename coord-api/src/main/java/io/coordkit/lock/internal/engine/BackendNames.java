package io.coordkit.lock.internal.engine;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the name of a backend, such as {@code redis}, before its store has answered. */
final class BackendNames {
    /** The names of the backends, by the package of the client library. */
    private static final Map<String, String> BY_PACKAGE = Map.of(
            "org.redisson.api", "redis",
            "io.lettuce.core", "redis",
            "io.etcd.jetcd", "etcd",
            "org.apache.curator.framework", "zookeeper",
            "javax.sql", "sql");

    private BackendNames() {}

    /** Returns the name for the address of a store. */
    static String ofAddress(String address) {
        String scheme = address.strip().toLowerCase(Locale.ROOT).split("[:+]", 2)[0];
        return switch (scheme) {
            case "rediss" -> "redis";
            case "redlocks" -> "redlock";
            case "etcds" -> "etcd";
            case "zk", "zks" -> "zookeeper";
            case "jdbc" -> "sql";
            default -> scheme;
        };
    }

    /** Returns the name for a client object of the application. Empty if its library is unknown. */
    static Optional<String> ofClient(Object client) {
        return types(client.getClass())
                .flatMap(type -> Stream.ofNullable(BY_PACKAGE.get(type.getPackageName())))
                .findFirst();
    }

    /** Returns a class, and all classes and interfaces that it extends. */
    private static Stream<Class<?>> types(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(BackendNames::types));
    }
}
