package io.coordkit.id.snowflake;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.SnowflakeSetting;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.observe.CoordObserver;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Supplier;

/** Creates generators of type {@code snowflake}, see {@link SnowflakeIds}. */
class SnowflakeProvider implements IdGeneratorProvider, IdViews.Provider, PartProvider.OfIds {

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SnowflakeProvider {}

    @Override
    public String type() {
        return "snowflake";
    }

    @Override
    public IdGenerator open(String tag, Settings settings, CoordObserver observer) {
        IdGenerator ids = begin(tag, settings, observer);
        ids.awaitReady();
        return ids;
    }

    @Override
    public IdGenerator begin(String tag, Settings settings, CoordObserver observer) {
        return PartProvider.open(forTag(tag), settings, observer);
    }

    @Override
    public PartProvider<IdGenerator> forTag(String tag) {
        return (settings, context, observer, opened) -> explained(tag, () -> {
            IdTags.require(tag);
            SnowflakeOptions options = options(settings);
            WorkerStore store = store(settings, context, options.layout());
            opened.push(store.release());
            if (context.isCheck()) {
                options.requireTime(Instant.now()); // a start takes the time from the store
            }
            return () -> explained(tag, () -> SnowflakeIds.begin(tag, store, options, observer));
        });
    }

    @Override
    public IdView view(String tag, Settings settings, PartContext context) {
        SnowflakeOptions options = options(settings);
        LazyStoreConnection<WorkerLeaseSource> source = new LazyStoreConnection<>(
                () -> SnowflakeSetting.WORKER_STORE
                        .find(settings)
                        .map(store -> new IdStores(context).workers(store, settings))
                        .orElseGet(() -> WorkerLeases.fixed(0)), // no store knows such worker IDs
                WorkerLeaseSource::close);
        return new SnowflakeView(tag, options, Optional.empty(), source, source::close);
    }

    /** Reports a malformed setting with its tag. */
    private static <T> T explained(String tag, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Ids '" + tag + "': " + e.getMessage(), e);
        }
    }

    private static SnowflakeOptions options(Settings settings) {
        SnowflakeLayout layout = SnowflakeSetting.LAYOUT.convert(settings, SnowflakeLayout::parse);
        // The other values are in range, so the options can only reject the epoch.
        return SnowflakeSetting.EPOCH.convert(
                settings,
                epoch -> new SnowflakeOptions(
                        layout,
                        instant(epoch),
                        SnowflakeSetting.PATIENCE.get(settings),
                        SnowflakeSetting.BORROW.get(settings),
                        SnowflakeSetting.WINDOW.get(settings),
                        SnowflakeSetting.HORIZON.get(settings)));
    }

    private static Instant instant(String epoch) {
        try {
            return Instant.parse(epoch);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "epoch must be an instant such as 2024-01-01T00:00:00Z, was '" + LogText.excerpt(epoch) + "'", e);
        }
    }

    private static WorkerStore store(Settings settings, PartContext context, SnowflakeLayout layout) {
        Optional<String> store = SnowflakeSetting.WORKER_STORE.find(settings);
        if (store.isPresent()) {
            if (SnowflakeSetting.WORKER.find(settings).isPresent()) {
                throw new ConfigurationException(SnowflakeSetting.WORKER.key(settings)
                        + ": set either worker or worker-store, not both. A worker store chooses the number itself");
            }
            return SnowflakeSetting.WORKER_STORE.open(settings, uri -> WorkerStore.join(uri, settings, context));
        }
        return WorkerStore.of(fixed(settings, layout));
    }

    private static WorkerLeaseSource fixed(Settings settings, SnowflakeLayout layout) {
        // If both are missing, the message asks for a store, because IDs can repeat with a fixed worker ID.
        String worker =
                SnowflakeSetting.WORKER.find(settings).orElseGet(() -> SnowflakeSetting.WORKER_STORE.get(settings));
        if (worker.equalsIgnoreCase("ordinal")) {
            return SnowflakeSetting.WORKER.open(settings, any -> WorkerLeases.ordinal());
        }
        Optional<Long> datacenter =
                settings.number(SnowflakeSetting.DATACENTER.name(), 0, (1L << layout.datacenterBits()) - 1);
        int machines = datacenter.isPresent() ? 1 << layout.machineBits() : layout.workers();
        int machine = settings.number(SnowflakeSetting.WORKER.name(), 0, machines - 1)
                .orElseThrow()
                .intValue();
        return WorkerLeases.fixed(
                datacenter.isPresent() ? layout.worker(datacenter.get().intValue(), machine) : machine);
    }
}
