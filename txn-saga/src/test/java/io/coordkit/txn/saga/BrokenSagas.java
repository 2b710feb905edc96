package io.coordkit.txn.saga;

import io.coordkit.config.Settings;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Plants a fault around the real engine: in its settings, its statements, its definitions or the calls to it. */
final class BrokenSagas {
    private final SagaFault fault;
    private final Map<Saga<?>, Saga<?>> definitions = new ConcurrentHashMap<>();

    BrokenSagas(SagaFault fault) {
        this.fault = fault;
    }

    Settings change(Settings settings) {
        Map<String, String> values = new HashMap<>();
        settings.names().forEach(key -> settings.text(key).ifPresent(value -> values.put(key, value)));
        settings.below("participants").names().forEach(name -> values.put("participants." + name, "app:participant"));
        if (fault == SagaFault.G14_IGNORES_THE_LEASE) {
            values.put("lease", "PT1H");
        }
        DataSource database = (DataSource) settings.client("app:db").orElseThrow();
        SagaEndpoint participant =
                (SagaEndpoint) settings.client("app:participant").orElseThrow();
        return new Settings("coordkit.sagas.", values)
                .withClients(Map.of("db", around(database), "participant", around(participant)));
    }

    private DataSource around(DataSource database) {
        return proxy(DataSource.class, database, (method, arguments, call) -> {
            Object result = call.call();
            return result instanceof Connection connection ? around(connection) : result;
        });
    }

    private Connection around(Connection connection) {
        return proxy(Connection.class, connection, (method, arguments, call) -> {
            if (method.equals("prepareStatement")) {
                arguments[0] = change((String) arguments[0]);
            } else if (method.equals("rollback") && fault == SagaFault.G4_COMMITS_A_FAILED_STEP) {
                connection.commit();
            }
            return call.call();
        });
    }

    private String change(String sql) {
        return switch (fault) {
            case G3_KEEPS_RESULTS_ONLY_IN_MEMORY -> sql.replace("results = ?", "results = COALESCE(results, ?)");
            case G7_LETS_A_CANCELLED_STEP_COMMIT, G15_WRITES_WITH_AN_OLD_EPOCH ->
                sql.replace("AND epoch = ?", "AND epoch >= ?");
            case G22_CLOSES_A_SLOT_THAT_A_SENDER_FILLS ->
                sql.startsWith("SELECT state FROM") ? sql.replace(" FOR UPDATE SKIP LOCKED", "") : sql;
            case G23_FORGETS_AN_EARLY_SIGNAL ->
                sql.replace(
                        "state, until_ms,",
                        "CASE WHEN state = 1 AND until_ms IS NULL AND saga_id IN (SELECT id FROM coordkit_saga WHERE"
                                + " state = 2) THEN 2 ELSE state END AS state, until_ms,");
            case G24_KEEPS_THE_OLD_TIMEOUT_AT_A_RETRY -> sql.replace("until_ms = NULL", "until_ms = until_ms");
            default -> sql;
        };
    }

    @SuppressWarnings("unchecked") // All calls of a participant return a stage.
    private SagaEndpoint around(SagaEndpoint participant) {
        Map<String, Object> insteadOfFailures = switch (fault) {
            case G5_TAKES_A_FAILURE_FOR_A_REFUSAL -> Map.of("act", TryReply.of(new RefusedException("No").toReply()));
            case G6_SKIPS_A_FAILED_COMPENSATION -> Map.of("compensate", new BranchReply.Done());
            case G17_TELLS_PARTICIPANTS_ONLY_ONCE -> Map.of("forget", new BranchReply.Done());
            default -> Map.of();
        };
        return proxy(SagaEndpoint.class, participant, (method, arguments, call) -> {
            Object result = call.call();
            return insteadOfFailures.containsKey(method) && result instanceof CompletionStage<?> stage
                    ? ((CompletionStage<Object>) stage).exceptionally(failure -> insteadOfFailures.get(method))
                    : result;
        });
    }

    Sagas around(Sagas sagas) {
        return proxy(Sagas.class, sagas, (method, arguments, call) -> {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof Saga<?> saga) {
                    arguments[i] = changeOnce(saga);
                } else if (arguments[i] instanceof Saga<?>[] all) {
                    arguments[i] = Arrays.stream(all).map(this::changeOnce).toArray(Saga<?>[]::new);
                }
            }
            if (method.equals("start") && fault == SagaFault.G1_ACCEPTS_ANOTHER_INPUT) {
                arguments[2] = "any";
            }
            Object result = method.equals("signal") ? signal(sagas, arguments, call) : call.call();
            if (fault == SagaFault.G2_COMMITS_THE_CALLERS_TRANSACTION
                    && arguments.length > 0
                    && arguments[0] instanceof Connection connection) {
                connection.commit();
            }
            if (result instanceof SagaRun run && fault == SagaFault.G7_COMMITS_THE_CANCELLERS_TRANSACTION) {
                return committing(run);
            }
            return result instanceof Sagas same
                    ? around(same)
                    : result instanceof SagaAdmin admin ? around(admin) : result;
        });
    }

    private @Nullable Object signal(Sagas sagas, Object[] arguments, Callable<@Nullable Object> call) throws Exception {
        int last = arguments.length - 1;
        if (fault == SagaFault.G26_CUTS_A_LARGE_VALUE && arguments[last] instanceof String text) {
            arguments[last] = text.substring(0, Math.min(text.length(), SagaSignal.MAX_BYTES));
        }
        if (fault == SagaFault.G21_IGNORES_THE_IDENTITY && arguments[last - 1] instanceof SagaSignal<?> signal) {
            arguments[last - 1] = SagaSignal.named(signal.name(), signal.codec());
        }
        Object outcome = call.call();
        if (fault == SagaFault.G20_COMMITS_THE_SENDERS_TRANSACTION && arguments[0] instanceof Connection connection) {
            connection.commit();
        }
        if (fault == SagaFault.G20_ROLLS_A_RUNNING_STEP_BACK && arguments[0] instanceof String id) {
            sagas.admin().retry(id, sagas.admin().show(id).orElseThrow().revision(), "fault", "wakes the saga");
        }
        return fault == SagaFault.G21_TAKES_ANOTHER_VALUE_FOR_A_REPEAT && SignalOutcome.DIFFERENT.equals(outcome)
                ? SignalOutcome.REPEATED
                : outcome;
    }

    private static SagaRun committing(SagaRun run) {
        return proxy(SagaRun.class, run, (method, arguments, call) -> {
            Object result = call.call();
            if (method.equals("cancel") && arguments[0] instanceof Connection connection) {
                connection.commit();
            }
            return result;
        });
    }

    private SagaAdmin around(SagaAdmin admin) {
        return proxy(SagaAdmin.class, admin, (method, arguments, call) -> {
            if (method.equals("abandon") && fault == SagaFault.G12_IGNORES_WHAT_THE_OPERATOR_SAW) {
                arguments[1] = admin.show((String) arguments[0]).orElseThrow().revision();
            }
            return call.call();
        });
    }

    @SuppressWarnings("unchecked") // The type of the input does not matter here.
    private Saga<?> changeOnce(Saga<?> saga) {
        return definitions.computeIfAbsent(saga, same -> change((Saga<String>) saga));
    }

    private Saga<String> change(Saga<String> saga) {
        int version = fault == SagaFault.G13_IGNORES_THE_VERSION ? 1 : saga.version();
        Codec<String> input = switch (fault) {
            case G18_READS_NO_INPUT_BACK -> Codec.of(saga.input()::write, bytes -> "");
            case G19_READS_INPUTS_WITH_ONE_CODEC -> Codec.of(saga.input()::write, Codec.text());
            default -> saga.input();
        };
        Saga<String> changed = Saga.named(saga.name(), version, input);
        for (SagaStep<? super String, ?> step : saga.steps()) {
            int afterReversible = changed.steps().size() - saga.reversibleSteps();
            boolean isPivot = afterReversible == 0 && saga.hasPivot();
            SagaFault makesReversible = isPivot
                    ? SagaFault.G10_TREATS_THE_PIVOT_AS_ANY_STEP
                    : SagaFault.G11_ABORTS_AFTER_THE_LAST_REVERSIBLE_STEP;
            if (afterReversible < 0 || (fault == makesReversible && step.code().hasCompensation())) {
                changed = changed.step(change(step));
            } else {
                changed = isPivot ? changed.pivot(changeWait(step)) : changed.then(changeWait(step));
            }
        }
        return fault == SagaFault.G9_IGNORES_THE_DEADLINE
                ? changed
                : saga.deadline().map(changed::deadline).orElse(changed);
    }

    private <I, R> SagaStep<I, ?> change(SagaStep<I, R> step) {
        if (!(step.code() instanceof StepCode.External<I, R> code)) {
            return changeWait(step);
        }
        SagaStep.Compensation<SagaContext.Outside, I, R> undo = Objects.requireNonNull(code.undo());
        if (fault == SagaFault.G8_COMPENSATES_ONLY_WITH_A_RESULT) {
            return SagaStep.outside(
                    step.name(),
                    code.guarantee(),
                    step.result().orElseThrow(),
                    code.action(),
                    (context, input, result) -> {
                        if (result != null) {
                            undo.run(context, input, result);
                        }
                    });
        }
        if (fault == SagaFault.G16_MAKES_A_NEW_KEY_FOR_EACH_CALL
                && step.result().isEmpty()) {
            return SagaStep.outside(
                    step.name(),
                    code.guarantee(),
                    (SagaContext.Outside context, I input) -> code.action().run(withNewKey(context), input),
                    (context, input) -> undoWithoutResult(undo, context, input));
        }
        return step;
    }

    private <I, R> SagaStep<I, ?> changeWait(SagaStep<I, R> step) {
        if (fault == SagaFault.G24_ACCEPTS_A_SIGNAL_THAT_IT_CANNOT_UNDO
                && step.code() instanceof StepCode.Signal<I, R> code
                && !code.hasCompensation()) {
            return SagaStep.signal(
                    SagaSignal.named(step.name(), step.result().orElseThrow()),
                    code.timeout(),
                    (context, input, value) -> {});
        }
        return fault == SagaFault.G25_WAKES_TOO_EARLY && step.code() instanceof StepCode.Sleep<I, R> code
                ? SagaStep.sleep(step.name(), code.duration().dividedBy(2).plusMillis(1))
                : step;
    }

    @SuppressWarnings("NullAway") // The step has no result.
    private static <I, R> void undoWithoutResult(
            SagaStep.Compensation<SagaContext.Outside, I, R> undo, SagaContext.Outside context, I input)
            throws Exception {
        undo.run(context, input, null);
    }

    private static SagaContext.Outside withNewKey(SagaContext.Outside context) {
        return proxy(
                SagaContext.Outside.class,
                context,
                (method, arguments, call) ->
                        method.equals("key") ? UUID.randomUUID().toString() : call.call());
    }

    private interface Change {
        @Nullable
        Object apply(String method, Object[] arguments, Callable<@Nullable Object> call) throws Exception;
    }

    private static <T> T proxy(Class<T> type, T real, Change change) {
        return type.cast(Proxy.newProxyInstance(
                BrokenSagas.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    Object[] arguments = given == null ? new Object[0] : given;
                    try {
                        return change.apply(method.getName(), arguments, () -> method.invoke(real, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
