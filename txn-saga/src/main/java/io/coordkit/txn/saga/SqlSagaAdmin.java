package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaQuery;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.saga.internal.SagaNames;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.StoredValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations for operators. They change only the database, where the processes find them. Thread-safe. */
final class SqlSagaAdmin implements SagaAdmin, AttentionCause.Source, MissingDefinition.Source, StoredValues {
    private static final Logger log = LoggerFactory.getLogger(SqlSagas.class);
    private static final Pattern NEXT = Pattern.compile("([0-9]{1,18})-([!-~]{1,64})");
    private static final String TOOK_EFFECT = "took-effect";
    private static final String NO_EFFECT = "no-effect";

    private final SagaStore store;
    private final Map<String, RegisteredDefinition<?>> registered;
    private final Consumer<SagaChange> afterChange;

    /** @param registered the definitions that this process has registered, by their key */
    SqlSagaAdmin(SagaStore store, Map<String, RegisteredDefinition<?>> registered, Consumer<SagaChange> afterChange) {
        this.store = store;
        this.registered = registered;
        this.afterChange = afterChange;
    }

    private record Listed(List<SagaDetails> sagas, String next) implements SagaAdmin.Page {}

    private record Counted(String name, int version, long open, long needingAttention, long withoutProcess)
            implements SagaAdmin.Version {
        Counted plus(Counted other) {
            return new Counted(
                    name,
                    version,
                    open + other.open,
                    needingAttention + other.needingAttention,
                    withoutProcess + other.withoutProcess);
        }
    }

    @Override
    public SagaAdmin.Page list(SagaQuery query) {
        List<Integer> states = query.states().stream()
                .map(state -> SagaRow.STATES.indexOf(state) + 1)
                .toList();
        List<Object> arguments = new ArrayList<>(states);
        StringBuilder which = new StringBuilder(" WHERE state IN (" + Statements.marks(states) + ")");
        if (query.onlyAttention()) {
            which.append(" AND attention_ms IS NOT NULL");
        } else if (query.states().stream().noneMatch(SagaState::isFinished)) {
            which.append(" AND " + SagaQueues.OPEN); // lets the database skip the many finished sagas
        }
        if (query.name().isPresent()) {
            which.append(" AND name = ?");
            arguments.add(query.name().get());
        }
        if (!query.minAge().isZero()) {
            which.append(" AND started_ms <= ")
                    .append(store.dialect().nowMillis())
                    .append(" - ?");
            arguments.add(query.minAge().toMillis());
        }
        if (!query.after().isEmpty()) {
            Matcher after = NEXT.matcher(query.after());
            if (!after.matches()) {
                throw new IllegalArgumentException("'" + LogText.brief(LogText.excerpt(query.after()))
                        + "' is not the beginning of a page of sagas");
            }
            long started = Long.parseLong(after.group(1));
            which.append(" AND started_ms >= ? AND (started_ms > ? OR id > ?)");
            arguments.addAll(List.of(started, started, after.group(2)));
        }
        which.append(" ORDER BY started_ms, id LIMIT ").append(query.limit() + 1);
        List<SagaRow> rows = withoutData(which.toString(), arguments);
        List<SagaDetails> page = rows.stream()
                .limit(query.limit())
                .<SagaDetails>map(RowDetails::new)
                .toList();
        if (rows.size() == page.size()) {
            return new Listed(page, "");
        }
        SagaRow last = rows.get(page.size() - 1);
        return new Listed(page, last.start.startedMs() + "-" + last.id());
    }

    @Override
    public Optional<SagaDetails> show(String id) {
        return withoutData(id).map(row -> new RowDetails(row, () -> missingDefinition(row)));
    }

    private Optional<MissingDefinition> missingDefinition(SagaRow row) {
        boolean needsNone = row.state.isFinished()
                || store.call(store.processes()::livingPlans).contains(row.start.plan());
        return needsNone ? Optional.empty() : definitions().missing(row.start.plan());
    }

    private Optional<SagaRow> withoutData(String id) {
        return withoutData(" WHERE id = ?", List.of(SagaNames.id(id))).stream().findFirst();
    }

    private List<SagaRow> withoutData(String which, List<Object> arguments) {
        return store.call(
                sql -> store.waits().addSlots(sql, store.sagas().select(sql, false, which, arguments), false));
    }

    @Override
    public Optional<Expected> expectedResult(String id) {
        return withoutData(id)
                .flatMap(row -> new StoredVersion(row, registered).settledResults())
                .map(SettledResults::expected);
    }

    @Override
    public List<Value> values(String id) {
        return store.findWithSlots(SagaNames.id(id)).map(StepResults::values).orElse(List.of());
    }

    @Override
    public List<SagaAdmin.Version> versions() {
        List<SagaQueues.Count> counts = store.call(store.queues()::countOpen);
        Set<String> living = store.call(store.processes()::livingPlans);
        Map<String, Counted> versions = new LinkedHashMap<>();
        for (SagaQueues.Count count : counts) {
            long stranded = living.contains(count.plan()) ? 0 : count.open();
            versions.merge(
                    count.name() + " " + count.version(),
                    new Counted(count.name(), count.version(), count.open(), count.needingAttention(), stranded),
                    Counted::plus);
        }
        return List.copyOf(versions.values());
    }

    @Override
    public List<AttentionCause> causes() {
        return store.call(new SagaCauses(store, registered.values())::count);
    }

    @Override
    public List<MissingDefinition> missingDefinitions() {
        return definitions().missing();
    }

    OpenDefinitions definitions() {
        return store.call(sql -> OpenDefinitions.read(sql, store, registered.values()));
    }

    @Override
    public boolean retry(String id, String revision, String who, String why) {
        return change("retry", id, revision, who, why, row -> new StuckCall(row).retry());
    }

    @Override
    public boolean stop(String id, String revision, String who, String why) {
        return change("stop", id, revision, who, why, row -> new StuckCall(row).stop());
    }

    @Override
    public boolean settle(String id, String revision, boolean tookEffect, String who, String why) {
        String action = tookEffect ? TOOK_EFFECT : NO_EFFECT;
        return change(action, id, revision, who, why, row -> settled(row, tookEffect, null));
    }

    @Override
    public boolean settle(String id, String revision, byte[] result, String who, String why) {
        Objects.requireNonNull(result, "result");
        return change(TOOK_EFFECT, id, revision, who, why, row -> settled(row, true, result));
    }

    private SagaChange settled(SagaRow row, boolean tookEffect, byte @Nullable [] result) {
        SagaChange change = new StuckCall(row).settle(tookEffect, result);
        if (tookEffect) {
            new StoredVersion(row, registered).settledResults().ifPresent(check -> check.require(result));
        }
        return change;
    }

    @Override
    public boolean signal(String id, String revision, byte[] value, String who, String why) {
        Payload typed = Payload.of(SignalValue.requireSize(value));
        return change("signal", id, revision, who, why, row -> {
            WaitSlot slot = row.awaited()
                    .filter(any -> row.current().isSignal())
                    .orElseThrow(() -> new IllegalStateException(row + " waits for no signal"));
            Optional<String> refusal = new StoredVersion(row, registered)
                    .codecOf(row.stepNo)
                    .flatMap(codec -> WaitStep.strictRefusal(codec, typed.toByteArray()));
            if (refusal.isPresent()) {
                throw new IllegalArgumentException(refusal.get());
            }
            return new SagaChange(row)
                    .slot(slot, slot.with(WaitSlot.State.FILLED_BY_HAND, typed))
                    .resume();
        });
    }

    @Override
    public boolean cancel(String id, String revision, String who, String why) {
        return change("cancel", id, revision, who, why, row -> {
            if (!row.isCancellable()) {
                throw new IllegalStateException(row + " cannot be cancelled, because "
                        + (row.isCompensating() ? "it has already aborted" : "a step that cannot be undone has begun"));
            }
            return new SagaChange(row).cancel(why);
        });
    }

    @Override
    public boolean abandon(String id, String revision, String who, String why) {
        return change("abandon", id, revision, who, why, row -> {
            SagaChange change = new SagaChange(row);
            row.slots.forEach(change::close);
            return change.finish(SagaState.ABANDONED);
        });
    }

    private boolean change(
            String action, String id, String revision, String who, String why, Function<SagaRow, SagaChange> how) {
        SagaNames.text("who", who);
        SagaNames.text("why", why);
        Optional<SagaChange> stored = store.change(SagaNames.id(id), row -> {
            if (!new RowDetails(row).revision().equals(revision)) {
                return Optional.empty();
            }
            if (row.state.isFinished() && !(row.needsAttention() && action.equals(NO_EFFECT))) {
                throw new IllegalStateException(row + " has finished, and cannot be changed");
            }
            return Optional.of(how.apply(row).by(action, who, why));
        });
        stored.ifPresent(change -> {
            log.info("{}: {} by {}, because: {}", change.before, action, LogText.escape(who), LogText.escape(why));
            afterChange.accept(change);
        });
        return stored.isPresent();
    }

    @Override
    public void close() {}
}
