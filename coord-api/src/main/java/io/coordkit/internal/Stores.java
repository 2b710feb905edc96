package io.coordkit.internal;

import io.coordkit.Coordkit;
import io.coordkit.config.Settings;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects and logs the stores of an application. Only the code that connects knows the real address and tables, and it
 * lies behind public interfaces. So that code finds its {@link Part} through the opening thread. Thread-safe.
 */
public final class Stores {
    /** The name of a client object of this class. With it, several {@link Coordkit}s share one list. */
    public static final String CLIENT = "coordkit.stores";

    private static final Logger log = LoggerFactory.getLogger(Stores.class);
    private static final ThreadLocal<@Nullable Part> OPENING = new ThreadLocal<>();

    /** A field of {@link Coordkit} would need a public method. */
    private static final Map<Coordkit, Stores> OF_KITS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<String, StoreUse> uses = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();

    /** Returns the stores that {@link Coordkit#open} has opened. A kit from the builder has none. */
    public static Stores of(Coordkit kit) {
        return OF_KITS.getOrDefault(kit, new Stores());
    }

    /** Returns the client object {@link #CLIENT}, or else a new list. */
    public static Stores of(Settings settings) {
        return HiddenClients.find(settings, CLIENT, Stores.class).orElseGet(Stores::new);
    }

    /** Makes this the result of {@link #of(Coordkit)}, and returns the kit. */
    public Coordkit keptFor(Coordkit kit) {
        OF_KITS.put(kit, this);
        return kit;
    }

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

    /** Returns the part with a name such as {@code locks} or {@code ids.order}. */
    public Part part(String name) {
        return new Part(name);
    }

    /** Returns the part that this thread is opening. Outside {@link Coordkit#open}, a part with this name only logs. */
    public static Part opening(String otherName) {
        return Objects.requireNonNullElseGet(OPENING.get(), () -> new Stores().part(otherName));
    }

    /** Takes the stores of one part, also later and on other threads. */
    public final class Part {
        private final String name;

        private Part(String name) {
            this.name = name;
        }

        /** Returns a part inside this one, such as {@code databases.stock} of {@code two-phase}. */
        public Part below(String inner) {
            return new Part(name + "." + inner);
        }

        /** Runs code for which this is {@link Stores#opening}. */
        public <T> T open(Supplier<T> code) {
            Part outer = OPENING.get();
            OPENING.set(this);
            try {
                return code.get();
            } finally {
                if (outer == null) {
                    OPENING.remove();
                } else {
                    OPENING.set(outer);
                }
            }
        }

        /**
         * As {@link #open(Supplier)}, and adds the store. A SQL database adds itself, when it has found its tables.
         *
         * @param keyStart see {@link KeyPrefix#of}
         */
        public <T> T open(String uri, Settings settings, String keyStart, Supplier<T> code) {
            T opened = open(code);
            if (!uri.matches("(?is)\\s*(jdbc:|-\\s).*")
                    && !(settings.client(uri).orElse(null) instanceof DataSource)) {
                add(StoreUse.ofKeys(name, addresses.getOrDefault(uri.strip(), uri), settings, keyStart));
            }
            return opened;
        }

        /** Adds qualified names, separated by commas. They replace earlier ones in this database. */
        public void usesTables(String url, String tables) {
            add(StoreUse.ofTables(name, url, tables));
        }

        private void add(StoreUse use) {
            if (!use.equals(uses.put(use.part() + " " + use.address(), use))) {
                log.info("Store of {}", use);
            }
        }
    }
}
