package io.coordkit.id.segment;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.id.RangeAllocator;
import io.coordkit.internal.assembly.PartContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open stores of one application's segment generators. Sequences with equal settings for the store share its
 * connection, its startup checks and its threads. The last one closes the store. Thread-safe.
 */
final class SharedStores {
    private static final Set<String> OF_GENERATOR = Stream.of(
                    CommonSetting.ID_TYPE,
                    SegmentSetting.MODE,
                    SegmentSetting.RUNWAY,
                    SegmentSetting.MAX_STEP,
                    SegmentSetting.PATIENCE,
                    SegmentSetting.DAILY_DIGITS,
                    SegmentSetting.ZONE)
            .map(Setting::name)
            .collect(Collectors.toUnmodifiableSet());

    /** Guarded by this object. The keys may contain passwords. */
    private final Map<Object, Users> open = new HashMap<>();

    /** One sequence's use of a store. {@code leave} ends it, and is idempotent. */
    record Use(SharedStore store, Runnable leave) {}

    private static final class Users {
        final SharedStore store;
        int count;

        Users(SharedStore store) {
            this.store = store;
        }
    }

    private SharedStores() {}

    /** Opens the store that the settings of a sequence name, unless another sequence has it open. */
    static Use join(Settings settings, Supplier<RangeAllocator> opening) {
        PartContext context = settings.context();
        SharedStores all = context.shared(SharedStores.class, SharedStores::new);
        Map<String, String> ofStore = ofStore(settings);
        // Several databases connect later, and then report their tables only for the sequence that has opened them.
        boolean staysAlone = context.isReadOnly() || ofStore.containsKey(SegmentSetting.DATABASES.name());
        Object key = staysAlone ? new Object() : ofStore;

        SharedStore running = all.joinIfOpen(key);
        if (running != null) {
            ofStore.keySet().forEach(settings::text); // the opener has rejected unknown ones
            context.usesStoresOf(running.opener());
            context.below("floor").usesStoresOf(running.opener().below("floor"));
            return all.use(key, running);
        }
        // Without a lock, because callers would wait for a hanging store one after the other.
        SharedStore own = new SharedStore(opening.get(), FetchExecutor.shared(), context);
        SharedStore first = all.add(key, own);
        if (!first.equals(own)) {
            own.close();
        }
        return all.use(key, first);
    }

    /** Marks no key as read, so that unknown ones are still rejected. */
    private static Map<String, String> ofStore(Settings settings) {
        Map<String, String> all = settings.unread();
        // Another provider may have read keys before it passed the settings on.
        settings.keys()
                .forEach(key ->
                        all.computeIfAbsent(key, read -> settings.text(read).orElse("")));
        all.keySet().removeAll(OF_GENERATOR);
        return all;
    }

    private synchronized @Nullable SharedStore joinIfOpen(Object key) {
        Users users = open.get(key);
        return users == null ? null : add(key, users.store);
    }

    /** Adds a user to the store that has this key, or else to the given one. */
    private synchronized SharedStore add(Object key, SharedStore store) {
        Users users = open.computeIfAbsent(key, first -> new Users(store));
        users.store.executor().growFor(++users.count);
        return users.store;
    }

    private Use use(Object key, SharedStore store) {
        AtomicBoolean hasLeft = new AtomicBoolean();
        return new Use(store, () -> {
            if (!hasLeft.getAndSet(true) && isLastToLeave(key)) {
                store.close();
            }
        });
    }

    private synchronized boolean isLastToLeave(Object key) {
        return open.computeIfPresent(key, (same, users) -> --users.count == 0 ? null : users) == null;
    }
}
