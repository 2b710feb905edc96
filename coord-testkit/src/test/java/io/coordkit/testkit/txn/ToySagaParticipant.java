package io.coordkit.testkit.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TryReply;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A participant of sagas whose guard rows are in memory. It can have one fault. */
final class ToySagaParticipant implements SagaEndpoint {
    private static final TryReply DONE = TryReply.of(new BranchReply.Done());
    private static final TryReply LATE = refuse(Code.LATE_TRY);

    /** Each name begins with the rule that the fault breaks. */
    enum Fault {
        NONE,
        R1_REPEATS_ACTIONS,
        R2_FORGETS_REFUSALS,
        R3_STORES_EVERY_REFUSAL,
        R4_TAKES_FAILURES_FOR_REFUSALS,
        R5_KEEPS_NO_REQUEST,
        R6_RECORDS_NO_EMPTY_COMPENSATION,
        R7_LETS_CALLS_OVERLAP,
        R8_IGNORES_CASE,
        R9_DELETES_AT_ONCE,
        R10_ACCEPTS_OLD_CALLS,
        R11_ALLOWS_COMMITS,
        R12_DROPS_EMPTY_RESULTS,
        R13_IGNORES_THAT_THE_ACTION_IS_DONE
    }

    record Row(TryReply answer, String request) {}

    private interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    private final SagaParticipantFixture business;
    private final Map<String, Row> rows;
    private final Fault fault;

    ToySagaParticipant(SagaParticipantFixture business, Map<String, Row> rows, Fault fault) {
        this.business = business;
        this.rows = rows;
        this.fault = fault;
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return guarded(call, () -> {
            Row row = rows.get(key(call));
            return row == null || fault == Fault.R1_REPEATS_ACTIONS ? firstAction(call) : row.answer();
        });
    }

    private TryReply firstAction(SagaCall call) throws SQLException {
        String request = new String(call.request().toByteArray(), UTF_8);
        TryReply answer;
        try {
            Payload result = inTransaction(connection -> Payload.of(business.action(connection, call, request)));
            answer = result.size() == 0 && fault == Fault.R12_DROPS_EMPTY_RESULTS ? DONE : TryReply.done(result);
        } catch (RefusedException e) {
            answer = TryReply.of(e.toReply());
            if (fault == Fault.R2_FORGETS_REFUSALS
                    || (call.isForwardOnly() && fault != Fault.R3_STORES_EVERY_REFUSAL)) {
                return answer;
            }
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            return refuse(Code.UNSUPPORTED);
        }
        rows.put(key(call), new Row(answer, fault == Fault.R5_KEEPS_NO_REQUEST ? "" : request));
        return answer;
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        Callable<TryReply> work = () -> {
            Row row = rows.get(key(call));
            if (row == null && call.isActionDone() && fault != Fault.R13_IGNORES_THAT_THE_ACTION_IS_DONE) {
                return refuse(Code.HEURISTIC);
            }
            if (row != null && row.answer().reply() instanceof BranchReply.Done) {
                inTransaction(connection -> {
                    business.compensation(
                            connection,
                            call,
                            row.request(),
                            row.answer().result().map(Payload::toByteArray).orElse(null));
                    return true;
                });
            }
            if (row != null || fault != Fault.R6_RECORDS_NO_EMPTY_COMPENSATION) {
                rows.put(key(call), new Row(LATE, ""));
            }
            return DONE;
        };
        return guarded(call, work).thenApply(TryReply::reply);
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        if (fault == Fault.R9_DELETES_AT_ONCE) {
            rows.clear();
        }
        return CompletableFuture.completedStage(DONE.reply());
    }

    private CompletionStage<TryReply> guarded(SagaCall call, Callable<TryReply> work) {
        if (call.sentAt().isBefore(Instant.now().minus(Duration.ofDays(1))) && fault != Fault.R10_ACCEPTS_OLD_CALLS) {
            return CompletableFuture.completedStage(LATE);
        }
        synchronized (fault == Fault.R7_LETS_CALLS_OVERLAP ? new Object() : rows) {
            try {
                return CompletableFuture.completedStage(work.call());
            } catch (Exception e) {
                return fault == Fault.R4_TAKES_FAILURES_FOR_REFUSALS
                        ? CompletableFuture.completedStage(refuse(Code.BUSINESS))
                        : CompletableFuture.failedStage(e);
            }
        }
    }

    private <T> T inTransaction(Work<T> work) throws SQLException {
        try (Connection connection = business.database().getConnection()) {
            connection.setAutoCommit(false);
            try {
                T result = work.run(fault == Fault.R11_ALLOWS_COMMITS ? connection : withoutCommit(connection));
                connection.commit();
                return result;
            } finally {
                connection.rollback();
            }
        }
    }

    private static Connection withoutCommit(Connection connection) {
        return (Connection) Proxy.newProxyInstance(
                ToySagaParticipant.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("commit")) {
                        throw new UnsupportedOperationException();
                    }
                    return method.invoke(connection, arguments);
                });
    }

    private String key(SagaCall call) {
        String key = call.run() + " " + call.step();
        return fault == Fault.R8_IGNORES_CASE ? key.toLowerCase(Locale.ROOT) : key;
    }

    private static TryReply refuse(Code code) {
        return TryReply.of(new BranchReply.Refused(code, "refused by the guard"));
    }
}
