package io.coordkit.txn.saga;

import io.coordkit.internal.logging.Remedy;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.saga.Saga;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The definitions that this process has registered. Several may have one name and version if their steps differ. That
 * is the only way to finish all sagas after a deploy that has changed the steps and kept the version. Thread-safe.
 */
final class SagaRegistry {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);

    private final SagaEngine engine;
    private final ServiceClaims claims;
    private final Map<Saga<?>, RegisteredDefinition<?>> registered = new ConcurrentHashMap<>();
    private final ReentrantLock registration = new ReentrantLock();

    SagaRegistry(SagaEngine engine, ServiceClaims claims) {
        this.engine = engine;
        this.claims = claims;
    }

    /** Registers all of the definitions, or none. */
    void register(List<Saga<?>> definitions) {
        registration.lock();
        try {
            engine.requireOpen();
            List<RegisteredDefinition<?>> all = new ArrayList<>(registered.values());
            for (Saga<?> saga : definitions) {
                if (saga.steps().isEmpty()) {
                    throw new IllegalArgumentException(saga + " has no steps");
                } else if (all.stream().noneMatch(known -> known.saga().equals(saga))) {
                    RegisteredDefinition<?> entry = engine.define(saga);
                    all.forEach(known -> compare(entry, known));
                    all.add(entry);
                }
            }
            List<RegisteredDefinition<?>> added = List.copyOf(all.subList(registered.size(), all.size()));
            claims.claim(definitions.stream().map(Saga::name).toList());
            engine.renew(added);
            added.forEach(entry -> registered.put(entry.saga(), entry));
        } finally {
            registration.unlock();
        }
    }

    private static void compare(RegisteredDefinition<?> added, RegisteredDefinition<?> known) {
        if (added.key().equals(known.key())) {
            throw new IllegalArgumentException(added.saga() + " is already registered with another definition that has"
                    + " the same steps. Register only one of them, or give the new one another version");
        }
        if (added.saga().toString().equals(known.saga().toString())) {
            log.warn(
                    "{} is registered twice, and the second definition {}. Each open saga keeps its own steps, and a new"
                            + " saga gets the definition that you pass to start. Start new sagas with a new version, and"
                            + " remove both definitions when their version has no open sagas",
                    added.saga(),
                    added.steps().differenceFrom(known.steps()));
        }
    }

    /** Throws an {@link IllegalStateException} unless this very object is registered. */
    RegisteredDefinition<?> definitionOf(Saga<?> definition) {
        RegisteredDefinition<?> entry = registered.get(definition);
        if (entry == null) {
            boolean hasNamesake =
                    registered.keySet().stream().map(Saga::toString).anyMatch(definition.toString()::equals);
            throw new IllegalStateException(definition + " is not registered"
                    + (hasNamesake ? " with this definition. Pass the same Saga object that you have declared" : "")
                    + ". " + Remedy.ADD_SAGA);
        }
        return entry;
    }
}
