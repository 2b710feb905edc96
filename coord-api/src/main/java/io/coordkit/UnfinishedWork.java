package io.coordkit;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaQuery;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.BranchAdmins;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds the transactions, reservations, sagas and messages that are not done, for {@link Coordkit#awaitIdle}. */
final class UnfinishedWork {
    private static final int MAX_PER_KIND = 10;
    private static final Duration PAUSE = Duration.ofMillis(20);

    /**
     * A scan reads one part after the other. So it misses work that moves to a part that it has already read, as when a
     * delivery starts a saga.
     */
    private static final int EMPTY_SCANS = 3;

    private UnfinishedWork() {}

    static void await(Supplier<List<Object>> parts, Duration limit) throws InterruptedException {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("limit must not be negative, was " + limit);
        }
        long start = System.nanoTime();
        int empty = 0;
        while (empty < EMPTY_SCANS) {
            List<String> open = in(parts.get());
            if (open.isEmpty()) {
                empty++;
                continue;
            }
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(limit) >= 0) {
                throw new TxnException(
                        "Not idle after " + LogText.duration(limit) + ". Still open:\n- " + String.join("\n- ", open),
                        null);
            }
            empty = 0;
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        }
    }

    private static List<String> in(List<Object> parts) {
        List<String> open = new ArrayList<>();
        List<Object> withParticipants = new ArrayList<>(parts);
        for (Object part : parts) {
            if (part instanceof TxnService coordinator) {
                withParticipants.add(coordinator.admin());
                coordinator
                        .unfinished(MAX_PER_KIND)
                        .forEach(
                                txn -> open.add("transaction '" + txn.gid() + "' is " + txn.state() + why(txn.note())));
            } else if (part instanceof Sagas sagas && sagas.admin() != null) { // a mock has no admin
                busy(sagas.admin())
                        .forEach(saga -> open.add("saga '" + saga.id() + "' is " + saga.state()
                                + saga.step()
                                        .map(step -> " at step '" + step + "'")
                                        .orElse("")
                                + why(saga.lastError())));
            } else if (part instanceof Outbox outbox && outbox.admin() != null) {
                outbox.admin().backlogs().forEach(backlog -> open.add(describe(outbox.admin(), backlog)));
            }
        }
        BranchAdmins.of(withParticipants).stream()
                .flatMap(admin -> admin.list("", MAX_PER_KIND).stream())
                .forEach(branch -> open.add("participant '" + branch.participant() + "' has not ended its part of '"
                        + branch.gid() + "'" + why(branch.lastError())));
        return open;
    }

    /** Returns the first open sagas that have more to do than to wait for a signal or a time. */
    private static List<SagaDetails> busy(SagaAdmin admin) {
        String next = "";
        while (true) {
            SagaAdmin.Page page = admin.list(SagaQuery.open().after(next));
            List<SagaDetails> busy = page.sagas().stream()
                    .filter(saga -> !isWaiting(saga))
                    .limit(MAX_PER_KIND)
                    .toList();
            next = page.next();
            if (!busy.isEmpty() || next.isEmpty()) {
                return busy;
            }
        }
    }

    private static boolean isWaiting(SagaDetails saga) {
        Instant now = saga.started().plus(saga.age());
        return saga.waitsFor()
                        .flatMap(SagaDetails.Wait::until)
                        .filter(now::isBefore)
                        .isPresent()
                && saga.nextAttempt().filter(now::isBefore).isPresent();
    }

    private static String describe(OutboxAdmin admin, OutboxAdmin.Backlog backlog) {
        return backlog.messages() + (backlog.messages() == 1 ? " message waits" : " messages wait")
                + " for the destination '" + backlog.destination() + "'"
                + admin.blocked(backlog.destination(), "", 1).stream()
                        .findFirst()
                        .map(failed -> why(failed.lastError()))
                        .orElse(". None has failed, so either the destination does not answer, or no process has it. "
                                + Remedy.addDestination(backlog.destination()));
    }

    private static String why(String error) {
        return error.isEmpty() ? "" : ": " + LogText.brief(error);
    }
}
