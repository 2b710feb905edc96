package io.coordkit.spring.internal;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdView;
import io.coordkit.internal.OpenParts;
import io.coordkit.internal.health.HealthSource;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.TxnService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** The health of an application's locks, ids, coordinators and outbox, for both starters. Thread-safe. */
public final class PartsHealth {
    private final ConfigurableListableBeanFactory beans;

    /** The result of a check, with its details by name. */
    public record Result(boolean isUp, Map<String, Object> details) {}

    public PartsHealth(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Asks only the lock store, and waits for at most a second. The other parts know their state. */
    public Result check() {
        List<StoreHealth.Result> locks = beans.getBeanProvider(StoreHealth.class).stream()
                .map(StoreHealth::check)
                .toList();
        List<String> problems = Stream.concat(
                        locks.stream().flatMap(store -> store.problem().stream()),
                        openParts().flatMap(PartsHealth::problemsOf))
                .distinct()
                .toList();
        Map<String, Object> details = new LinkedHashMap<>();
        locks.forEach(store -> details.put("lastAnswer", store.lastAnswer()));
        if (!problems.isEmpty()) {
            details.put("problems", problems);
        }
        return new Result(problems.isEmpty(), details);
    }

    /** Leaves out lazy beans that nobody has used, because opening them could take long, or fail. */
    private Stream<Object> openParts() {
        return Stream.of(IdGenerator.class, TxnService.class, Outbox.class, OpenParts.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(beans::containsSingleton)
                .map(beans::getBean);
    }

    private static Stream<String> problemsOf(Object part) {
        if (part instanceof OpenParts kit) {
            return kit.openParts().stream().flatMap(PartsHealth::problemsOf);
        }
        if (part instanceof IdView.Source ids) {
            return HealthSource.problemsOf(ids.view()).stream();
        }
        // A wrapper around a coordinator passes on its admin.
        return HealthSource.problemsOf(part instanceof TxnService coordinator ? coordinator.admin() : part).stream();
    }
}
