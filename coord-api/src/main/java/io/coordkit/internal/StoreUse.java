package io.coordkit.internal;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.logging.Addresses;
import java.util.Optional;

/**
 * Where one component of Coordkit keeps its data. The application logs this at its start, and coordctl and the console
 * show it in the same words. It contains no secret.
 *
 * @param part the name after {@code coordkit.}, such as {@code locks} or {@code ids.order}
 * @param address without account and parameters. A client whose address is unknown has its name, such as {@code app:etcd}
 * @param data such as {@code tables shop.coordkit_lock} or {@code key prefix shop}; empty for a directory or for memory
 */
public record StoreUse(String part, String address, String data) {
    /** Removes the account and the parameters from the address. */
    public StoreUse {
        address = Addresses.place(address);
    }

    /** For a SQL database. The tables are qualified names, separated by commas. */
    public static StoreUse ofTables(String part, String url, String tables) {
        return new StoreUse(part, url, (tables.contains(",") ? "tables " : "table ") + tables);
    }

    /**
     * For every store except a SQL database. Reads the key prefix only for stores that have one.
     *
     * @param keyStart see {@link KeyPrefix#of}
     */
    public static StoreUse ofKeys(String part, String address, Settings settings, String keyStart) {
        if (!address.strip().matches("(?is)(redis|redlock|etcd|zk|zookeeper|app:).*")) {
            return new StoreUse(part, address, "");
        }
        Optional<String> prefix = KeyPrefix.of(settings, keyStart).name();
        return new StoreUse(
                part, address, prefix.map(name -> "key prefix " + name).orElse("no key prefix"));
    }

    /** Whether the store is a SQL database. */
    public boolean hasTables() {
        return data.startsWith("table");
    }

    @Override
    public String toString() {
        return part + ": " + address + (data.isEmpty() ? "" : ", " + data);
    }
}
