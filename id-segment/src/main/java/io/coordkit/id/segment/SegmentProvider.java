package io.coordkit.id.segment;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.internal.CounterSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.internal.SharedStores;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.PartSettings;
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
class SegmentProvider implements IdGeneratorProvider, IdViews.Provider, PartProvider.OfIds {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SegmentProvider {}

    @Override
    public String type() {
        return "segment";
    }

    @Override
    public IdGenerator open(String tag, Settings settings, CoordObserver observer) {
        return PartProvider.open(forTag(tag), settings, observer);
    }

    @Override
    public PartProvider<IdGenerator> forTag(String tag) {
        return (settings, context, observer, opened) -> explained(tag, () -> {
            IdTags.require(tag);
            SegmentOptions options = SegmentOptions.of(settings);
            Optional<Integer> digits = SegmentSetting.DAILY_DIGITS.find(settings);
            ZoneId zone = SegmentSetting.ZONE.convert(settings, SegmentProvider::zone);
            Settings ofStore = ofStore(settings, digits);
            SharedStores.Use<SharedStore> use = SharedStore.join(ofStore, context, () -> allocator(ofStore, context));
            opened.push(use.leave());
            if (!use.opener().equals(context) && use.store().allocator() instanceof CounterSource source) {
                source.prepareFurtherSequence();
            }
            refuseMisspelt(tag, context, use.store().allocator());
            Segments segments = Segments.on(use.store(), options, new NewSequenceLog(tag, observer), use.leave());
            opened.push(segments::close);
            Supplier<IdGenerator> ids =
                    () -> digits.map(count -> segments.daily(tag, zone, count)).orElseGet(() -> segments.ids(tag));
            return () -> new OwningIds(explained(tag, ids), segments);
        });
    }

    /** With {@code Coordkit.on}, any name is a valid sequence. One that has a counter was in use before. */
    private static void refuseMisspelt(String tag, PartContext context, RangeAllocator allocator) {
        Optional<String> meant = new PartSettings(context.service()).tagMeantBy(tag);
        if (meant.isPresent() && RangeCounter.of(allocator, tag).isEmpty()) {
            throw new ConfigurationException("Ids '" + tag
                    + "': this new sequence has no settings, and its name is close"
                    + " to '" + meant.get() + "'. If you meant that one, correct the name in your code. Otherwise set"
                    + " coordkit.ids." + tag + ".type=segment");
        }
    }

    private static <T> T explained(String tag, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Ids '" + tag + "': " + e.getMessage(), e);
        }
    }

    @Override
    public IdView view(String tag, Settings settings, PartContext context) {
        Optional<Integer> digits = SegmentSetting.DAILY_DIGITS.find(settings);
        LazyStoreConnection<RangeAllocator> store =
                new LazyStoreConnection<>(() -> allocator(ofStore(settings, digits), context), RangeAllocator::close);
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

    private static RangeAllocator allocator(Settings settings, PartContext context) {
        Setting<String> store = SegmentSetting.STORE.orAlias(settings, SegmentSetting.JDBC_URL);
        return store.open(settings, uri -> new IdStores(context).ranges(uri, settings));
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
