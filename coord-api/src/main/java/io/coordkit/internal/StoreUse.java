package io.coordkit.internal;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.sql.JdbcUrl;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where one component of Coordkit keeps its data. The application logs this at its start, and coordctl and the console
 * show it in the same words. It contains no secret.
 *
 * @param part the name after {@code coordkit.}, such as {@code locks} or {@code ids.order}
 * @param address without account and parameters. A client whose address is unknown has its name, such as {@code app:etcd}
 * @param data such as {@code tables shop.coordkit_lock} or {@code key prefix shop}; empty for a directory or for memory
 */
public record StoreUse(String part, String address, String data) {
    /** Up to the parameters of a URL without an account. An {@code @} in them, as in {@code user=a@b}, ends no account. */
    private static final Pattern PLAIN = Pattern.compile("[\\w:+-]+//(?:[\\w.-]++(?::\\d+)?,?)++/[\\w./-]*(?=[?;])");

    /** Removes the account and the parameters from the address. */
    public StoreUse {
        Matcher plain = PLAIN.matcher(address.strip());
        address = plain.lookingAt()
                ? plain.group()
                : JdbcUrl.place(SecretMasking.hide(address.strip()).replace("//***@", "//"))
                        .replaceFirst("(?s)^[^/]*@", ""); // an account in an address without a scheme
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
