package io.coordkit.spring.internal.transaction;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if code in a transaction of Coordkit uses JPA on another data source, as it does if the log has a pool of its
 * own. Nothing flushes the entities that it loads there. Reading is right, so this is no refusal. Thread-safe.
 */
final class DetachedEntities {
    private static final Logger log = LoggerFactory.getLogger(DetachedEntities.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Watches the factories of these managers, unless they have a session on this thread. */
    void watch(List<ManagedTransactions> managers, BoundResources duringWork) {
        if (!hasWarned.get()) {
            managers.stream()
                    .flatMap(ManagedTransactions::keys)
                    .filter(key -> !(key instanceof DataSource))
                    .forEach(factory -> duringWork.beforeUseIfUnbound(factory, this::warn));
        }
    }

    private void warn() {
        if (!hasWarned.getAndSet(true)) {
            log.warn("Own writes, a step or an inbox use JPA on another DataSource than that of their transaction."
                    + " The entities that they load there are detached, so changes to them are not stored. Reading is"
                    + " safe. To change entities, give Coordkit their DataSource, such as app:database");
        }
    }
}
