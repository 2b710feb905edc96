package io.coordkit.spring.internal;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdView;
import io.coordkit.internal.OpenParts;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.health.HealthSource;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.TxnService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The health of an application's locks, IDs, coordinators and outbox, for both starters. Thread-safe.
 *
 * <p>An application that has switched off Spring Boot's check {@code db} wants to stay up while its database is down.
 * For its IDs and coordinators, such an outage is then only a detail, unless a health group includes this check.
 */
public final class PartsHealth {
    /** The key of a group's members, such as {@code readiness.include}. In a YAML list, an index follows. */
    private static final Pattern INCLUDE = Pattern.compile(".+\\.include\\b.*");

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Supplier<List<StoreUse>> stores;

    /** The result of a check, with its details by name. */
    public record Result(boolean isUp, Map<String, Object> details) {}

    private record Problem(String text, boolean isDatabaseOutage) {}

    /** @param stores those of the components that the starter has opened */
    public PartsHealth(
            ConfigurableListableBeanFactory beans, Environment environment, Supplier<List<StoreUse>> stores) {
        this.beans = beans;
        this.environment = environment;
        this.stores = stores;
    }

    /** Asks only the lock store, and waits for at most a second. The other components know their state. */
    public Result check() {
        List<StoreHealth.Result> locks = beans.getBeanProvider(StoreHealth.class).stream()
                .map(StoreHealth::check)
                .toList();
        List<Problem> problems = Stream.concat(
                        locks.stream()
                                .flatMap(store -> store.problem().stream())
                                .map(text -> new Problem(text, false)),
                        openParts().flatMap(this::problemsOf))
                .toList();
        Map<String, Object> details = new LinkedHashMap<>();
        locks.forEach(store -> details.put("lastAnswer", store.lastAnswer()));
        if (problems.isEmpty()) {
            return new Result(true, details);
        }
        details.put("problems", problems.stream().map(Problem::text).distinct().toList());
        return new Result(problems.stream().allMatch(Problem::isDatabaseOutage) && toleratesOutages(), details);
    }

    private boolean toleratesOutages() {
        Binder properties = Binder.get(environment);
        boolean checksDatabase = properties
                .bind("management.health.db.enabled", Boolean.class)
                .orElseGet(() -> properties
                        .bind("management.health.defaults.enabled", Boolean.class)
                        .orElse(true));
        return !checksDatabase
                && properties
                        .bind("management.endpoint.health.group", Bindable.mapOf(String.class, String.class))
                        .orElseGet(Map::of)
                        .entrySet()
                        .stream()
                        .filter(property -> INCLUDE.matcher(property.getKey()).matches())
                        .flatMap(property -> Stream.of(property.getValue().split(",", -1)))
                        .noneMatch(name -> name.strip().equals("coordkit"));
    }

    /** Leaves out lazy beans that nobody has used, because opening them could take long, or fail. */
    private Stream<Object> openParts() {
        return Stream.of(IdGenerator.class, TxnService.class, Outbox.class, OpenParts.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(beans::containsSingleton)
                .map(beans::getBean);
    }

    private Stream<Problem> problemsOf(Object part) {
        if (part instanceof OpenParts kit) {
            return kit.openParts().stream().flatMap(this::problemsOf);
        }
        if (part instanceof IdView.Source source && part instanceof IdGenerator ids) {
            return problemsOf(source.view(), hasTables("ids." + ids.tag()));
        }
        // A wrapper around a coordinator passes on its admin.
        return part instanceof TxnService coordinator ? problemsOf(coordinator.admin(), true) : problemsOf(part, false);
    }

    private static Stream<Problem> problemsOf(@Nullable Object part, boolean isInDatabase) {
        return part instanceof HealthSource source
                ? source.problems().stream().map(text -> new Problem(text, isInDatabase && source.recoversWithStore()))
                : Stream.empty();
    }

    private boolean hasTables(String part) {
        Stream<StoreUse> ofKits =
                openParts().flatMap(each -> each instanceof OpenParts kit ? kit.openStores().stream() : Stream.empty());
        return Stream.concat(stores.get().stream(), ofKits)
                .anyMatch(store -> store.part().equals(part) && store.hasTables());
    }
}
