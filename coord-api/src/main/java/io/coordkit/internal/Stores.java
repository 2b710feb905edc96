package io.coordkit.internal;

import io.coordkit.internal.concurrent.SharedPoll;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects and logs the stores of an application, and keeps what its components share of them. Thread-safe. */
public final class Stores {

    private static final Logger log = LoggerFactory.getLogger(Stores.class);

    private final Map<String, StoreUse> uses = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<DataSource, Map<String, SharedPoll>> polls = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();

    /** Tells the address behind a value such as {@code app:redis}. Data sources tell their own. */
    public void locate(String client, String address) {
        addresses.put(client, address);
    }

    /** Returns the stores, sorted by component. Asks no store. One that has never answered is missing. */
    public List<StoreUse> all() {
        return uses.values().stream()
                .sorted(Comparator.comparing(StoreUse::part).thenComparing(StoreUse::address))
                .toList();
    }

    /** Returns the address that {@link #locate} has given for a value, or else the value. */
    public String address(String value) {
        return addresses.getOrDefault(value.strip(), value);
    }

    /** Returns the poll that all components of the application share for a table. */
    public SharedPoll pollOf(DataSource source, String qualifiedName) {
        return polls.computeIfAbsent(source, first -> new ConcurrentHashMap<>())
                .computeIfAbsent(qualifiedName, first -> new SharedPoll(System::nanoTime));
    }

    /** Returns the application's only object of a type. */
    public <T> T shared(Class<T> type, Supplier<T> create) {
        return type.cast(shared.computeIfAbsent(type, first -> create.get()));
    }

    public void add(StoreUse use) {
        if (!use.equals(uses.put(use.part() + " " + use.address(), use))) {
            log.info("Store of {}", use);
        }
    }
}
