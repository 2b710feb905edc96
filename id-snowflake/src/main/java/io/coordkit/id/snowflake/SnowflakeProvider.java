package io.coordkit.id.snowflake;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.internal.LazyStoreConnection;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Creates generators of type {@code snowflake}, see {@link SnowflakeIds}.
 *
 * <table>
 * <caption>Settings that begin with {@code coordkit.ids.<tag>}. Either {@code worker} or {@code worker-store} is
 * required</caption>
 * <tr><td>{@code worker}</td><td>a fixed worker number, or {@code ordinal} for the number at the end of a StatefulSet
 * pod's name</td></tr>
 * <tr><td>{@code worker-store}</td><td>the URI of the store that leases worker numbers: {@code jdbc:...},
 * {@code redis://...}, {@code etcd://...} or {@code zk://...}. The store may have settings of its own</td></tr>
 * <tr><td>{@code datacenter}</td><td>the datacenter, for layouts that have one. {@code worker} is then the number of
 * the machine in this datacenter</td></tr>
 * <tr><td>{@code layout}</td><td>see {@link SnowflakeLayout#parse}, default {@code 41/10/12}</td></tr>
 * <tr><td>{@code epoch}</td><td>the instant from which ids count their time, in ISO 8601, default
 * {@code 2024-01-01T00:00:00Z}</td></tr>
 * <tr><td>{@code window}, {@code borrow}, {@code patience}, {@code horizon}</td><td>durations in ISO 8601, see
 * {@link SnowflakeOptions}</td></tr>
 * </table>
 */
public final class SnowflakeProvider implements IdGeneratorProvider, IdViews.Provider, PartProvider.OfIds {

    /** Called by {@link java.util.ServiceLoader}. */
    public SnowflakeProvider() {}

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

    /** Internal: applications should not call this method. */
    @Override
    public PartProvider<IdGenerator> forTag(String tag) {
        return (settings, observer, opened) -> explained(tag, () -> {
            IdTags.require(tag);
            SnowflakeOptions options = options(settings);
            WorkerLeaseSource source = source(tag, settings, options.layout());
            opened.push(source::close);
            if (settings.context().isCheck()) {
                options.requireTime(Instant.now()); // a start takes the time from the store
            }
            return () -> explained(tag, () -> SnowflakeIds.begin(tag, source, options, observer, source::close));
        });
    }

    /** For Coordkit's tools. Not for applications: this method may change in any release. */
    @Override
    public IdView view(String tag, Settings settings) {
        SnowflakeOptions options = explained(tag, () -> options(settings));
        LazyStoreConnection<WorkerLeaseSource> source = new LazyStoreConnection<>(
                () -> settings.text("worker-store")
                        .map(store -> WorkerLeases.open(store, settings))
                        .orElseGet(() -> WorkerLeases.fixed(0)), // no store knows such numbers
                WorkerLeaseSource::close);
        return new SnowflakeView(tag, options, OptionalInt.empty(), source, source::close);
    }

    /** Reports a malformed setting with its tag. */
    private static <T> T explained(String tag, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (DateTimeParseException e) {
            throw new ConfigurationException(
                    "Ids '" + tag + "': epoch must be an instant such as 2024-01-01T00:00:00Z, was '"
                            + e.getParsedString() + "'",
                    e);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Ids '" + tag + "': " + e.getMessage(), e);
        }
    }

    private static SnowflakeOptions options(Settings settings) {
        SnowflakeOptions defaults = SnowflakeOptions.DEFAULTS;
        return new SnowflakeOptions(
                settings.text("layout").map(SnowflakeLayout::parse).orElse(defaults.layout()),
                settings.text("epoch").map(Instant::parse).orElse(defaults.epoch()),
                settings.duration("patience").orElse(defaults.patience()),
                settings.duration("borrow").orElse(defaults.borrow()),
                settings.duration("window").orElse(defaults.window()),
                settings.duration("horizon").orElse(defaults.horizon()));
    }

    private static WorkerLeaseSource source(String tag, Settings settings, SnowflakeLayout layout) {
        Optional<String> store = settings.text("worker-store");
        if (store.isPresent()) {
            if (settings.text("worker").isPresent()) {
                throw new ConfigurationException("Ids '" + tag
                        + "': set either worker or worker-store, not both. A worker store chooses the number itself");
            }
            return WorkerLeases.open(store.get(), settings);
        }
        // If both are missing, the message asks for a store, because ids can repeat with a fixed number.
        String worker = settings.text("worker").orElseGet(() -> settings.requireText("worker-store"));
        if (worker.equalsIgnoreCase("ordinal")) {
            return WorkerLeases.ordinal();
        }
        Optional<Long> datacenter = settings.number("datacenter", 0, (1L << layout.datacenterBits()) - 1);
        int machines = datacenter.isPresent() ? 1 << layout.machineBits() : layout.workers();
        int machine = settings.number("worker", 0, machines - 1).orElseThrow().intValue();
        return WorkerLeases.fixed(
                datacenter.isPresent() ? layout.worker(datacenter.get().intValue(), machine) : machine);
    }
}
