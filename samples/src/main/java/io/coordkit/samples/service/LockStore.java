package io.coordkit.samples.service;

import java.util.List;
import java.util.Locale;

/** The stores for the services' locks, and their default addresses. */
public enum LockStore {
    /** The memory of the service. Other processes do not see these locks, and the locks end with the process. */
    MEMORY("memory:order-checkout", "memory"),
    REDIS("redis://127.0.0.1:6379", "redis", "rediss"),
    REDLOCK("redlock://127.0.0.1:6381,127.0.0.1:6382,127.0.0.1:6383,127.0.0.1:6384,127.0.0.1:6385", "redlock"),
    ETCD("etcd://127.0.0.1:2379", "etcd", "etcds"),
    ZOOKEEPER("zk://127.0.0.1:2181", "zk");

    private final String defaultUri;

    @SuppressWarnings("ImmutableEnumChecker") // List.of makes it immutable
    private final List<String> schemes;

    LockStore(String defaultUri, String... schemes) {
        this.defaultUri = defaultUri;
        this.schemes = List.of(schemes);
    }

    /** The name of the store, for the user. */
    String title() {
        return switch (this) {
            case MEMORY -> "The memory of each service";
            case REDIS -> "Redis";
            case REDLOCK -> "Redlock";
            case ETCD -> "etcd";
            case ZOOKEEPER -> "ZooKeeper";
        };
    }

    /** The address if no option gives another one. */
    public String defaultUri() {
        return defaultUri;
    }

    /**
     * Rejects an address that belongs to another kind of store.
     *
     * @param flag the option with the address, for the message
     * @throws StartupException if the URI scheme does not match this store
     */
    void requireScheme(String flag, String uri) {
        String scheme = uri.contains(":") ? uri.substring(0, uri.indexOf(':')) : "";
        if (!schemes.contains(scheme)) {
            throw new StartupException(
                    flag + " must look like " + defaultUri + " with --lock=" + this + ", but has another scheme");
        }
    }

    /** The value on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
