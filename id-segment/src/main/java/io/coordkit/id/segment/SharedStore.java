package io.coordkit.id.segment;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.SharedStores;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open store, and the threads that call it. Sequences share it as {@link SharedStores} says. Thread-safe.
 *
 * @param opener the name of the component that has opened the store
 */
record SharedStore(RangeAllocator allocator, FetchExecutor executor, String opener) {
    private static final Duration MAX_CLOSING = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(SharedStore.class);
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

    /** Opens the store that the settings of a sequence name, unless another sequence has it open. */
    static SharedStores.Use<SharedStore> join(
            Settings settings, PartContext context, Supplier<RangeAllocator> opening) {
        Supplier<SharedStore> own = () -> new SharedStore(opening.get(), FetchExecutor.shared(), context.part());
        Map<String, String> ofStore = ofStore(settings);
        // Several databases connect later, and then report their tables only for the sequence that has opened them.
        ofStore.computeIfPresent(SegmentSetting.DATABASES.name(), (key, count) -> count + " of " + context.part());
        SharedStores.Use<SharedStore> use =
                SharedStores.join(settings, context, ofStore, SharedStore.class, own, SharedStore::close);
        context.below("floor").usesStoresOf(use.opener().below("floor"));
        use.store().executor.addGenerator();
        return use;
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

    /** Waits a limited time while the closed generators return their unused IDs, and then closes the allocator. */
    private void close() {
        if (!executor.closeWithin(MAX_CLOSING)) {
            log.info(
                    "The store of {} has not taken back all unused IDs within {}. They leave gaps in their sequences",
                    opener,
                    LogText.duration(MAX_CLOSING));
        }
        allocator.close();
    }
}
