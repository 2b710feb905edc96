package io.coordkit.txn.tcc;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.SharedPoll;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.coordinator.internal.NonBlockingInquiries;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds reservations that were neither confirmed nor cancelled within their TTL, and asks their logs for the outcome.
 * Then confirms or cancels them as the log says. It also repeats the ends that children have not acknowledged.
 *
 * <p>A reservation never ends only because its TTL is over. If the log does not answer, the reservation stays, and the
 * outcome query is retried after longer and longer waits. The longest wait is the TTL, but at least 1 s and at most 10
 * s.
 *
 * <p>The participants of one application share one poll of their table. Only those with due reservations read further.
 *
 * <p>Several processes can use the same table. Each outcome query is then made by only one of them. Thread-safe.
 */
final class ReservationSweeper {
    private static final Logger logger = LoggerFactory.getLogger(ReservationSweeper.class);
    private static final int BATCH = 100;
    private static final Duration PURGE_PAUSE = Duration.ofSeconds(10);
    private static final Duration MIN_PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_INQUIRY_PAUSE = Duration.ofSeconds(10);
    private static final int PAUSES_PER_TTL = 4;
    private static final int FAILURES_BEFORE_WARNING = 3;
    private static final SqlRetryPolicy AFTER_CONTENTION = SqlRetryPolicy.afterContention(Duration.ofSeconds(1));

    private final SqlExecutor database;
    private final ReservationTable table;
    private final SharedPoll poll;
    private final Map<String, InquiryEndpoint> homes;
    private final BackgroundLoop sweeps;

    /** Apart from the sweeps, because a purge may take long. */
    private final BackgroundLoop purges;

    private final BiConsumer<DueReservation, BranchCall> end;
    private final Duration pause;
    private final Backoff backoff;
    private final Purge purge;

    /** The branches in doubt that were already reported. Only the thread of the purges uses this set. */
    private final Set<String> inDoubt = new HashSet<>();

    /**
     * @param homes the endpoints for outcome queries, by the name of the log
     * @param end begins a confirm or a cancel
     */
    ReservationSweeper(
            SqlExecutor database,
            ReservationTable table,
            SharedPoll poll,
            Map<String, InquiryEndpoint> homes,
            Threads threads,
            BiConsumer<DueReservation, BranchCall> end,
            Duration ttl,
            Duration retention,
            LongSupplier nanoTime) {
        this.database = database;
        this.table = table;
        this.poll = poll;
        this.homes = Map.copyOf(homes);

        this.purge = new Purge(
                "Rows of ended branches",
                nanoTime,
                () -> database.call(AFTER_CONTENTION, sql -> table.purge(sql, retention, Purge.BATCH)));

        this.end = end;
        this.pause = clamp(ttl.dividedBy(PAUSES_PER_TTL), MIN_PAUSE, MAX_PAUSE);
        // Short enough that reservations of a dead coordinator do not stay much longer than its lease.
        this.backoff = Backoff.forFailures(pause, clamp(ttl, MAX_PAUSE, MAX_INQUIRY_PAUSE));
        this.sweeps = new BackgroundLoop(
                threads, "coordkit-participant-sweep", "Reservations could not be checked", pause, this::sweep);
        this.purges = new BackgroundLoop(
                threads,
                "coordkit-participant-purge",
                "Branches in doubt could not be listed",
                PURGE_PAUSE,
                this::tidy);
    }

    static ReservationSweeper of(
            ParticipantRuntime runtime, SqlExecutor database, ReservationTable table, ParticipantBranches branches) {
        StackTraces traces = new StackTraces();
        return new ReservationSweeper(
                database,
                table,
                runtime.stores().pollOf(runtime.client().source(), table.name()),
                NonBlockingInquiries.of(runtime.homes(), runtime.scheduler()),
                runtime.client().threads(),
                (due, call) -> report(
                        call,
                        due.end().isPresent()
                                ? branches.withChildren(
                                        call, CompletableFuture.completedFuture(ChildEnds.CHILDREN_FOLLOW))
                                : runtime.calls().submit(branches, call, QueuedCall::afterInquiry),
                        traces),
                runtime.ttl(),
                // The retention counts from the deadline, and a branch may end that much earlier.
                runtime.retention().plus(TxnProposal.MAX_TIMEOUT),
                runtime.scheduler()::nanoTime);
    }

    void start() {
        sweeps.pause(pause);
        purges.pause(pause);
        if (!homes.isEmpty()) {
            sweeps.start();
        }
        purges.start();
    }

    void rowAdded() {
        purge.added(1);
    }

    void stop() {
        sweeps.stop();
        purges.stop();
    }

    /** If the confirm or cancel fails, the row becomes due again. */
    private static void report(BranchCall call, CompletableFuture<TryReply> ending, StackTraces traces) {
        var _ = ending.whenComplete((answer, failure) -> {
            if (failure != null) {
                logger.warn(
                        "{} after an inquiry failed. The log is asked again later. Cause: {}",
                        call,
                        FailureText.of(failure),
                        traces.ifDue(failure));
            } else if (answer.reply() instanceof BranchReply.Refused refused) {
                logger.info("{} after an inquiry was refused: {}", call, refused.reason());
            }
        });
    }

    private static Duration clamp(Duration duration, Duration shortest, Duration longest) {
        if (duration.compareTo(shortest) < 0) {
            return shortest;
        }
        return duration.compareTo(longest) > 0 ? longest : duration;
    }

    private void sweep() {
        Duration idle = poll.idleTime(
                table.participant(),
                pause,
                () -> database.callIdempotent(AFTER_CONTENTION, sql -> table.withoutDue(sql, BATCH)));
        if (idle.isZero()) {
            database.callIdempotent(AFTER_CONTENTION, sql -> table.due(sql, BATCH))
                    .forEach(this::inquireAlone);
        } else {
            sweeps.wakeIn(idle);
        }
    }

    /**
     * Makes one outcome query. Catches failures such as lock timeouts, so that the other reservations are still
     * checked.
     */
    private void inquireAlone(DueReservation due) {
        Reservation reservation = due.reservation();
        try {
            inquire(due);
        } catch (RuntimeException e) {
            logger.warn(
                    "gid={} branch={}: the inquiry about this reservation failed, next attempt in {} ms: {}",
                    reservation.gid(),
                    reservation.branch(),
                    pause.toMillis(),
                    e.getMessage());
        }
    }

    /** Reports branches in doubt and deletes old rows. */
    private void tidy() {
        List<String> stopped = database.call(AFTER_CONTENTION, sql -> table.inDoubt(sql, BATCH));
        inDoubt.retainAll(stopped);
        stopped.stream()
                .filter(inDoubt::add)
                .forEach(text -> logger.error(
                        "{} ({})", text, Runbook.ofBranch(table.isExternal()).see()));
        purge.runIn(purges);
    }

    /** Does not wait for a running call of the branch, because that would delay all other reservations. */
    private boolean postpone(Reservation reservation, Duration delay) {
        Supplier<Boolean> update = () -> database.call(
                SqlRetryPolicy.NEVER, sql -> sql.inTransaction(() -> table.postpone(sql, reservation, delay)));
        return table.turns()
                .run(reservation.gid(), reservation.branch(), Duration.ZERO, update)
                .orElse(false);
    }

    private void inquire(DueReservation due) {
        Reservation reservation = due.reservation();
        int attempt = reservation.inquiries() + 1;
        Duration delay = backoff.after(attempt);
        if (!postpone(reservation, delay)) {
            return;
        }
        if (due.end().isPresent()) {
            end.accept(due, due.ending(due.end().get(), 0, ""));
            return;
        }
        InquiryEndpoint home = NamedLogs.find(homes, reservation.origin()).orElse(null);
        if (home == null) {
            logger.error(
                    "gid={} branch={}: this participant has no inquiry endpoint for log '{}', only for {}. The"
                            + " reservation stays until you add asks(...) for that log. Next check in {} ms. {}",
                    reservation.gid(),
                    reservation.branch(),
                    reservation.origin().home(),
                    homes.keySet(),
                    delay.toMillis(),
                    Runbook.OPEN_RESERVATION.see());
            return;
        }
        home.ask(due.inquiry()).whenComplete((reply, failure) -> answered(due, attempt, delay, reply, failure));
    }

    private void answered(
            DueReservation due,
            int attempt,
            Duration delay,
            @Nullable InquiryReply reply,
            @Nullable Throwable failure) {
        Reservation reservation = due.reservation();
        if (failure != null && attempt >= FAILURES_BEFORE_WARNING) {
            logger.warn(
                    "gid={} branch={} inquiry {}: {}. The reservation stays until log '{}' answers. Check that its"
                            + " service is up, and the address and secret for inquiries. Next inquiry in {} ms",
                    reservation.gid(),
                    reservation.branch(),
                    attempt,
                    AnswerText.line(null, failure),
                    reservation.origin().home(),
                    delay.toMillis());
            return;
        }
        if (failure != null || reply == null || reply instanceof InquiryReply.Undecided) {
            logger.info(
                    "gid={} branch={} inquiry {}: {}. The reservation stays, next inquiry in {} ms",
                    reservation.gid(),
                    reservation.branch(),
                    attempt,
                    failure == null ? "not decided yet" : AnswerText.line(null, failure),
                    delay.toMillis());
            return;
        }
        BranchCall call = reply instanceof InquiryReply.Cancel cancel
                ? due.ending(Operation.CANCEL, cancel.epoch(), cancel.reason())
                : due.ending(Operation.CONFIRM, ((InquiryReply.Confirm) reply).epoch(), "");
        logger.info(
                "gid={} branch={} inquiry {}: {}, which is carried out now",
                reservation.gid(),
                reservation.branch(),
                attempt,
                reply);
        end.accept(due, call);
    }
}
