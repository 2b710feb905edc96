package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.internal.MissingDefinition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the definitions of the open sagas with those of the running processes. The database has only a hash of a
 * process's steps. So the registered steps are known from this process, or from the open sagas that have them. Immutable.
 */
final class OpenDefinitions {
    private final List<Definition> open;
    private final List<Definition> here;
    private final Set<String> living;

    private record Definition(String name, int version, String key, StepList steps, long sagas, long waiting) {
        Definition plus(Definition other) {
            return new Definition(name, version, key, steps, sagas + other.sagas, waiting + other.waiting);
        }

        boolean hasVersionOf(Definition other) {
            return name.equals(other.name) && version == other.version;
        }
    }

    private OpenDefinitions(List<Definition> open, List<Definition> here, Set<String> living) {
        this.open = open;
        this.here = here;
        this.living = living;
    }

    /** @param registered the definitions that this process has registered */
    static OpenDefinitions read(Statements sql, SagaStore store, Collection<RegisteredDefinition<?>> registered)
            throws SQLException {
        Map<String, Definition> open = new LinkedHashMap<>();
        for (SagaQueues.Count count : store.queues().countOpen(sql)) {
            for (SagaRow row : store.sagas().select(sql, false, " WHERE id = ?", count.example())) {
                String key = row.start.plan();
                open.merge(
                        key,
                        new Definition(
                                row.name(), row.version(), key, row.start.steps(), count.open(), count.waiting()),
                        Definition::plus);
            }
        }
        return new OpenDefinitions(
                List.copyOf(open.values()),
                registered.stream()
                        .map(definition -> new Definition(
                                definition.saga().name(),
                                definition.saga().version(),
                                definition.key(),
                                definition.steps(),
                                0,
                                0))
                        .toList(),
                store.processes().livingPlans(sql));
    }

    List<MissingDefinition> missing() {
        return open.stream().filter(this::isMissing).map(this::explain).toList();
    }

    /** Returns the definition with this {@link RegisteredDefinition#key} or {@link RegisteredDefinition#invertedKey}, if it is missing. */
    Optional<MissingDefinition> missing(String key) {
        return open.stream()
                .filter(each ->
                        List.of(key, RegisteredDefinition.invertedKey(key)).contains(each.key()) && isMissing(each))
                .map(this::explain)
                .findFirst();
    }

    /**
     * Returns a warning for each definition that this process has changed without a new version, while other processes
     * still have it. So a rolling deploy can be stopped before its last old process ends.
     */
    List<String> replacedHere() {
        List<String> warnings = new ArrayList<>();
        for (Definition old : open) {
            if (!isMissing(old) && here.stream().noneMatch(own -> own.key().equals(old.key()))) {
                here.stream()
                        .filter(old::hasVersionOf)
                        .findFirst()
                        .ifPresent(own -> warnings.add("Only other processes can continue the open sagas of '"
                                + old.name() + "' version " + old.version() + " with the steps "
                                + old.steps().describe() + ". Version " + old.version() + " of this process "
                                + own.steps().differenceFrom(old.steps()) + ". " + keepBoth(old)));
            }
        }
        return warnings;
    }

    private boolean isMissing(Definition definition) {
        return !living.contains(definition.key());
    }

    private MissingDefinition explain(Definition lost) {
        Optional<Definition> changed = Stream.concat(here.stream(), open.stream())
                .filter(other -> other.hasVersionOf(lost) && !isMissing(other))
                .findFirst();
        String problem = "No running process has registered version " + lost.version() + " of '" + lost.name()
                + "' with the steps " + lost.steps().describe()
                + changed.map(other -> ". The registered version " + lost.version() + " "
                                + other.steps().differenceFrom(lost.steps()))
                        .orElse("");
        String remedy = changed.isPresent()
                ? keepBoth(lost)
                : "Start a process that registers exactly these steps as version " + lost.version()
                        + ", in saga(...) or as a Spring bean. If another definition has that version now, register both";
        return new MissingDefinition(lost.name(), lost.version(), lost.sagas(), problem, remedy, isStuck(lost));
    }

    /** Several services may share the tables, so a running process does not prove that the saga's service runs. */
    private boolean isStuck(Definition lost) {
        boolean isServiceRunning = Stream.concat(here.stream(), open.stream())
                .anyMatch(other -> other.name().equals(lost.name()) && !isMissing(other));
        return isServiceRunning || (!living.isEmpty() && lost.waiting() < lost.sagas());
    }

    /** A new version number alone would strand the sagas that have already started with the changed steps. */
    private static String keepBoth(Definition old) {
        return "Register both definitions as version " + old.version()
                + ", with saga(...) or as Spring beans, until that version has no open sagas. Start new sagas with a new version";
    }
}
