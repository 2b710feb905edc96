package io.coordkit.id.segment;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.RangeAllocators;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.internal.SharedStores;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.observe.CoordObserver;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates generators of type {@code segment}, see {@link SegmentIds}. The generators of one application
 * share a {@link RangeAllocator} if their settings for the store are equal. It is closed with the last of them.
 */
public final class SegmentProvider implements IdGeneratorProvider, IdViews.Provider, PartProvider.OfIds {

    /** Called by {@link java.util.ServiceLoader}. */
    public SegmentProvider() {}

    @Override
    public String type() {
        return "segment";
    }

    @Override
    public IdGenerator open(String tag, Settings settings, CoordObserver observer) {
        return PartProvider.open(forTag(tag), settings, observer);
    }

    /** Internal: applications should not call this method. */
    @Override
    public PartProvider<IdGenerator> forTag(String tag) {
        return (settings, observer, opened) -> explained(tag, () -> {
            IdTags.require(tag);
            SegmentOptions options = SegmentOptions.of(settings);
            Optional<Integer> digits = SegmentSetting.DAILY_DIGITS.find(settings);
            ZoneId zone = SegmentSetting.ZONE.convert(settings, SegmentProvider::zone);
            Settings ofStore = ofStore(settings, digits);
            SharedStores.Use<SharedStore> use = SharedStore.join(ofStore, () -> allocator(ofStore));
            opened.push(use.leave());
            if (!use.opener().equals(ofStore.context()) && use.store().allocator() instanceof CounterSource source) {
                source.prepareFurtherSequence();
            }
            Segments segments = Segments.on(
                    use.store(), options, new NewSequenceLog(tag, settings.context(), observer), use.leave());
            opened.push(segments::close);
            Supplier<IdGenerator> ids =
                    () -> digits.map(count -> segments.daily(tag, zone, count)).orElseGet(() -> segments.ids(tag));
            return () -> new OwningIds(explained(tag, ids), segments);
        });
    }

    private static <T> T explained(String tag, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Ids '" + tag + "': " + e.getMessage(), e);
        }
    }

    /** For Coordkit's tools. Not for applications: this method may change in any release. */
    @Override
    public IdView view(String tag, Settings settings) {
        Optional<Integer> digits = SegmentSetting.DAILY_DIGITS.find(settings);
        LazyStoreConnection<RangeAllocator> store =
                new LazyStoreConnection<>(() -> allocator(ofStore(settings, digits)), RangeAllocator::close);
        Function<String, IdView> viewOf =
                name -> new SegmentView(name, () -> RangeCounter.of(store.get(), name), Optional.empty(), store::close);
        if (digits.isEmpty()) {
            return viewOf.apply(tag);
        }
        ZoneId zone = SegmentSetting.ZONE.convert(settings, SegmentProvider::zone);
        return new DailyView(
                tag,
                DailyIds.powerOfTen(digits.get()),
                () -> viewOf.apply(DailyIds.tagOf(tag, LocalDate.now(zone))),
                store::close);
    }

    private static RangeAllocator allocator(Settings settings) {
        Setting<String> store = SegmentSetting.STORE.orAlias(settings, SegmentSetting.JDBC_URL);
        return store.open(settings, uri -> RangeAllocators.open(uri, settings));
    }

    private static Settings ofStore(Settings settings, Optional<Integer> digits) {
        return digits.map(count -> settings.withDefaults(sizesOfADay(count))).orElse(settings);
    }

    /**
     * Returns default settings of the store for IDs that start again each day. With these, one call to the store gets
     * only a small part of a day's IDs, so that other processes get some too.
     */
    private static Map<String, String> sizesOfADay(int digits) {
        String share = Integer.toString(Segments.shareOfADay(digits));
        return Map.of("step", share, "reserve", share, "floor.step", share);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "zone must be a time zone such as Europe/Berlin, was '" + LogText.excerpt(name) + "'", e);
        }
    }
}
