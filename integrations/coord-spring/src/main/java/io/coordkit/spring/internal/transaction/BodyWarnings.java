package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Warns, once for each manager, where its transactions do not follow a two-phase commit. Thread-safe. */
final class BodyWarnings implements TransactionExecutionListener {
    private static final Logger log = LoggerFactory.getLogger(BodyWarnings.class);

    private static final String COMMITS_ALONE =
            "Transaction '{}': the Spring transaction '{}' has begun in its body, but commits on its own. Its writes"
                    + " stay if the two-phase commit aborts. If they should take part, write through tx.connection, or"
                    + " build the repository on the DataSource of XaDatabase.joining";
    private static final String EARLY_CALLBACK =
            "Transaction '{}': the Spring transaction '{}' has joined its body, and has a callback such as afterCommit"
                    + " or a @TransactionalEventListener. The callback runs before the decision, so also if the"
                    + " two-phase commit then aborts. Do that work after run has returned Committed, or use the outbox";
    private static final String JPA =
            "JPA runs on {}, but entities are not supported in the body of a two-phase commit. A session that began"
                    + " before the body can write them after it, and caches keep the changes of an aborted transaction."
                    + " In the body, use JdbcTemplate, MyBatis or Jdbi. The first JPA transaction was '{}'";

    private final PlatformTransactionManager manager;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private volatile boolean isCheckedForJpa;

    BodyWarnings(PlatformTransactionManager manager) {
        this.manager = manager;
    }

    @Override
    public void beforeBegin(TransactionExecution next) {
        if (!isCheckedForJpa && !(manager instanceof DataSourceTransactionManager)) {
            isCheckedForJpa = true;
            joiningSource().ifPresent(source -> warnOnce(JPA, source, next));
        }
        if (!next.isReadOnly() && next.isNewTransaction()) {
            TransactionScope.bodies()
                    .findFirst()
                    .filter(body -> body.kind() == OwnTransaction.Kind.BODY)
                    .filter(body -> DataSourceKeys.ofManager(manager).isPresent() && !joinsBody())
                    .ifPresent(body -> warnOnce(COMMITS_ALONE, body.name(), next));
        }
    }

    @Override
    public void beforeCommit(TransactionExecution ending) {
        TransactionScope.bodies()
                .findFirst()
                .filter(body -> !logged.contains(EARLY_CALLBACK) && joinsBody() && hasCallbackOfApplication())
                .ifPresent(body -> warnOnce(EARLY_CALLBACK, body.name(), ending));
    }

    private Optional<JoiningSource> joiningSource() {
        return DataSourceKeys.ofManager(manager).flatMap(JoiningSource::behind);
    }

    private boolean joinsBody() {
        return joiningSource()
                .flatMap(TransactionScope::joinedBy)
                .filter(OwnTransaction::isBody)
                .isPresent();
    }

    private static boolean hasCallbackOfApplication() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(each -> !BoundHandles.isOfDataAccess(each) && !isOurs(each));
    }

    private static boolean isOurs(TransactionSynchronization callback) {
        return callback.getClass().getName().startsWith("io.coordkit.spring.internal.");
    }

    private void warnOnce(String warning, Object subject, TransactionExecution execution) {
        if (logged.add(warning)) {
            String name = execution.getTransactionName();
            log.warn(warning, subject, name.isEmpty() ? "unnamed" : name);
        }
    }
}
