package io.coordkit.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects and logs the stores of an application. Thread-safe. */
public final class Stores {

    private static final Logger log = LoggerFactory.getLogger(Stores.class);

    private final Map<String, StoreUse> uses = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();

    /** Tells the address behind a value such as {@code app:redis}. Data sources tell their own. */
    public void locate(String client, String address) {
        addresses.put(client, address);
    }

    /** Returns the stores, sorted by part. Asks no store. One that has never answered is missing. */
    public List<StoreUse> all() {
        return uses.values().stream()
                .sorted(Comparator.comparing(StoreUse::part).thenComparing(StoreUse::address))
                .toList();
    }

    /** Returns the address that {@link #locate} has given for a value, or else the value. */
    public String address(String value) {
        return addresses.getOrDefault(value.strip(), value);
    }

    public void add(StoreUse use) {
        if (!use.equals(uses.put(use.part() + " " + use.address(), use))) {
            log.info("Store of {}", use);
        }
    }
}
