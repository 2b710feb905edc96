package io.coordkit.lock.sql;

import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Renews the locks of one client. They are renewed together, without waiting for rows that another transaction has
 * locked. Otherwise one such row would cost all locks. Each lock that was left out is then renewed alone, on another
 * thread, by a statement that waits for its row. Thread-safe.
 */
final class SqlRenewals implements AutoCloseable {
    /** Short, because other locked rows wait for their turn. So do all renewals if the pool is exhausted. */
    private static final Duration ROW_WAIT = Duration.ofSeconds(1);

    private final LockRows rows;
    private final SqlExecutor executor;
    private final SqlLockCalls together;
    private final SqlLockCalls alone;

    SqlRenewals(LockRows rows, SqlExecutor executor, SqlLockCalls together, SqlLockCalls alone) {
        this.rows = rows;
        this.executor = executor;
        this.together = together;
        this.alone = alone;
    }

    /** Each statement has its own answer. If a slow database renews only some locks in time, these still count. */
    List<CompletionStage<Renewal>> renew(List<SqlRequest> due) {
        Map<String, CompletionStage<Set<String>>> answers = new HashMap<>();
        for (List<SqlRequest> some : LockRows.parts(due, SqlRequest::ttlMillis)) {
            CompletionStage<Set<String>> answer = together.call(
                    executor,
                    session ->
                            Set.copyOf(rows.renewSome(session, some, some.get(0).ttlMillis())));
            some.forEach(each -> answers.put(each.id(), answer));
        }
        return due.stream()
                .map(each -> Objects.requireNonNull(answers.get(each.id()))
                        .thenCompose(renewed -> renewed.contains(each.id())
                                ? CompletableFuture.completedStage(each.renewed())
                                : renewAlone(each)))
                .toList();
    }

    private CompletionStage<Renewal> renewAlone(SqlRequest request) {
        return alone.call(executor, session -> session.waitingAtMost(ROW_WAIT, () -> rows.renew(session, request)));
    }

    @Override
    public void close() {
        together.close();
        alone.close();
    }
}
