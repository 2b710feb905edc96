package io.coordkit.id.internal;

import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The open stores of one application's ID generators. Sequences with equal settings for a store share its connection, its
 * startup checks and its threads. The last one closes the store. Thread-safe.
 */
public final class SharedStores {
    /** Guarded by this object. The keys may contain passwords. */
    private final Map<Object, Entry> open = new HashMap<>();

    /**
     * One sequence's use of a store.
     *
     * @param opener belongs to the sequence that has opened the store
     * @param leave ends the use, and is idempotent
     */
    public record Use<T>(T store, PartContext opener, Runnable leave) {}

    private static final class Entry {
        final Object store;
        final PartContext opener;
        final Runnable close;
        int users;

        Entry(Object store, PartContext opener, Runnable close) {
            this.store = store;
            this.opener = opener;
            this.close = close;
        }
    }

    private SharedStores() {}

    /**
     * Opens a store, unless another sequence has it open. An operator's tool shares no store.
     *
     * @param ofStore those of the sequence's settings that concern the store
     */
    public static <T> Use<T> join(
            Settings settings,
            PartContext context,
            Map<String, String> ofStore,
            Class<T> type,
            Supplier<T> opening,
            Consumer<T> closing) {
        SharedStores all = context.shared(SharedStores.class, SharedStores::new);
        Object key = context.isReadOnly() ? new Object() : List.of(type, ofStore);

        Entry running = all.joinIfOpen(key);
        if (running != null) {
            ofStore.keySet().forEach(settings::text); // the opener has rejected unknown ones
            context.usesStoresOf(running.opener);
            return all.use(key, running, type);
        }
        // Without a lock, because callers would wait for a hanging store one after the other.
        T store = opening.get();
        Entry own = new Entry(store, context, () -> closing.accept(store));
        Entry first = all.add(key, own);
        if (!first.equals(own)) {
            own.close.run();
        }
        return all.use(key, first, type);
    }

    private synchronized @Nullable Entry joinIfOpen(Object key) {
        Entry entry = open.get(key);
        return entry == null ? null : add(key, entry);
    }

    /** Adds a user to the store that has this key, or else to the given one. */
    private synchronized Entry add(Object key, Entry ifNone) {
        Entry entry = open.computeIfAbsent(key, first -> ifNone);
        entry.users++;
        return entry;
    }

    private <T> Use<T> use(Object key, Entry entry, Class<T> type) {
        AtomicBoolean hasLeft = new AtomicBoolean();
        return new Use<>(type.cast(entry.store), entry.opener, () -> {
            if (!hasLeft.getAndSet(true) && isLastToLeave(key, entry)) {
                entry.close.run();
            }
        });
    }

    private synchronized boolean isLastToLeave(Object key, Entry entry) {
        return --entry.users == 0 && open.remove(key, entry);
    }
}
