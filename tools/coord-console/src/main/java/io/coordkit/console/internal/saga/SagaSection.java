package io.coordkit.console.internal.saga;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.section.SettleActions;
import io.coordkit.console.internal.section.SummarySection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaQuery;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The stored sagas, the earliest start first. Thread-safe. */
public final class SagaSection implements Section, StoredValues {
    public static final String RETRY = Advice.RETRY;
    public static final String RETRY_CHECKED = "retry-checked";
    public static final String CANCEL = "cancel";
    public static final String ABANDON = "abandon";
    public static final String SIGNAL = "signal";

    /** Resolves the unreadable value of a signal, as {@link Advice#NO_EFFECT} does. */
    static final String DISCARD = "discard";

    /** The retry of a stopped saga. It is never done for many at once, because an operator may be doing their work. */
    static final String RESUME = "resume";

    /** The admin knows best why it rejects one of these. */
    private static final List<String> CHECKED_BY_ADMIN =
            List.of(RETRY_CHECKED, Advice.STOP, Advice.TOOK_EFFECT, Advice.NO_EFFECT);

    private static final List<String> STATES = Stream.concat(
                    Stream.of("attention", "unfinished"),
                    SagaState.values().stream().map(SagaViews::name))
            .toList();

    private final Supplier<SagaAdmin> admin;

    /** @param admin is asked at each use, so it may connect late */
    public SagaSection(Supplier<SagaAdmin> admin) {
        this.admin = admin;
    }

    /** Returns the section with the open sagas of each name and version. */
    public Section versions() {
        return new SummarySection("saga-versions", "Saga versions", SagaViews.OF_VERSIONS, this::versionRows);
    }

    private List<SectionRow> versionRows() {
        SagaAdmin sagas = admin.get();
        List<SagaAdmin.Version> versions = sagas.versions();
        List<MissingDefinition> missing = sagas instanceof MissingDefinition.Source source
                        && versions.stream().anyMatch(version -> version.withoutProcess() > 0)
                ? source.missingDefinitions()
                : List.of();
        return versions.stream().map(version -> SagaViews.row(version, missing)).toList();
    }

    @Override
    public String name() {
        return "sagas";
    }

    @Override
    public String title() {
        return "Sagas";
    }

    @Override
    public List<String> columns() {
        return SagaViews.COLUMNS;
    }

    @Override
    public List<Filter> filters() {
        return List.of(
                new Filter("id", "ID", List.of()),
                new Filter("state", "State", STATES),
                new Filter("name", "Name", List.of()),
                new Filter("participant", "Participant", List.of()),
                new Filter("older-than", "Older than", List.of(), true));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action(
                        RETRY,
                        "Retry",
                        "Retries the current action or compensation. If a signal has timed out, the saga waits"
                                + " for it again.",
                        true),
                SettleActions.stop(),
                new Action(
                        RESUME,
                        "Resume",
                        "Retries the stopped call. If you have done its work manually, mark it as done instead.",
                        false),
                new Action(RETRY_CHECKED, "Ask again", "Resends the compensation to the participant.", false),
                SettleActions.tookEffect(),
                SettleActions.noEffect(),
                new Action(
                        SIGNAL,
                        "Send the signal",
                        "The saga accepts your value as if the application had sent it. This cannot be undone.",
                        false,
                        true),
                new Action(DISCARD, SettleChoice.SIGNAL_DISCARDED.label(), "", false),
                new Action(
                        CANCEL,
                        "Cancel the saga",
                        "Aborts the saga, and compensates its steps. A stopped saga compensates only after you"
                                + " resume or resolve its call.",
                        false),
                new Action(
                        ABANDON,
                        "Abandon",
                        "Ends the saga permanently, without compensation. Completed steps stay in effect, and a"
                                + " call in flight may still take effect. Repair the data manually.",
                        false));
    }

    @Override
    public SectionPage list(SectionQuery query) {
        SagaQuery wanted = wanted(query);
        Optional<String> id = query.filter("id");
        if (id.isPresent()) {
            return new SectionPage(
                    rows(admin.get().show(id.get()).filter(saga -> fits(saga, wanted)).stream(), query), "");
        }
        SagaAdmin.Page page = admin.get().list(wanted);
        return new SectionPage(rows(page.sagas().stream(), query), page.next());
    }

    private static SagaQuery wanted(SectionQuery query) {
        String state = query.choice("state", STATES);
        SagaQuery inState = switch (state) {
            case "" -> SagaQuery.all();
            case "attention" -> SagaQuery.needingAttention();
            case "unfinished" -> SagaQuery.open();
            default ->
                SagaQuery.all()
                        .inStates(SagaState.values().stream()
                                .filter(each -> SagaViews.name(each).equals(state))
                                .toArray(SagaState[]::new));
        };
        return query.filter("name")
                .map(inState::named)
                .orElse(inState)
                .olderThan(query.olderThan().orElse(Duration.ZERO))
                .after(query.after())
                .limit(query.limit());
    }

    private static boolean fits(SagaDetails saga, SagaQuery wanted) {
        return wanted.states().contains(saga.state())
                && (saga.needsAttention() || !wanted.onlyAttention())
                && wanted.name().map(saga.name()::equals).orElse(true)
                && saga.age().compareTo(wanted.minAge()) >= 0;
    }

    /** Among the sagas that need attention, the filter for a participant means those that wait for it. */
    private static List<SectionRow> rows(Stream<SagaDetails> sagas, SectionQuery query) {
        boolean onlyCurrent = query.choice("state", STATES).equals("attention");
        return sagas.filter(saga -> query.filter("participant")
                        .map(name -> saga.steps().stream()
                                .filter(step -> !onlyCurrent || saga.step().equals(Optional.of(step.name())))
                                .anyMatch(step -> step.participant().equals(name)))
                        .orElse(true))
                .filter(query::fitsCause)
                .map(SagaViews::row)
                .toList();
    }

    @Override
    public AttentionSummary attention() {
        if (!(admin.get() instanceof AttentionCause.Source source)) {
            return AttentionSummary.byReading(
                    this::list, row -> "Saga '" + row.cells().get("name") + "' needs attention");
        }
        return AttentionSummary.of(
                source.causes(),
                cause -> cause.kind() == AttentionCause.Kind.PROCESS
                        ? Map.of("state", "unfinished", "name", cause.subject())
                        : AttentionSummary.filters(cause, "name"));
    }

    @Override
    public Optional<ItemDetail> show(String id) {
        return admin.get().show(id).map(SagaViews::detail);
    }

    @Override
    public List<Value> values(String id) {
        return admin.get() instanceof StoredValues stored ? stored.values(id) : List.of();
    }

    @Override
    public Optional<Expected> expectedResult(String id) {
        return admin.get() instanceof StoredValues stored ? stored.expectedResult(id) : Optional.empty();
    }

    @Override
    public ActionResult act(ActionRequest order) {
        String who = order.storedOperator();
        String why = order.storedReason();
        String id = order.key();
        SagaAdmin sagas = admin.get();
        SagaDetails saga = sagas.show(id).orElse(null);
        if (saga == null) {
            return result(Kind.NOT_FOUND, id, "is not stored. It was never started, or was finished and deleted");
        }
        if (!order.seen().isEmpty() && !order.seen().equals(saga.revision())) {
            return changed(id);
        }
        // A check does no harm, so it is also accepted where none is needed.
        String action = order.action().equals(RETRY_CHECKED) && saga.isRetrySafe() ? RETRY : order.action();
        if (action.equals(RETRY) && SagaViews.actions(saga).contains(RESUME)) {
            if (!order.seen().isEmpty()) { // the order comes from a list
                return result(Kind.REFUSED, id, "was stopped by an operator. See: " + TxnCommands.saga("show", id));
            }
            action = RESUME;
        }
        if (!CHECKED_BY_ADMIN.contains(action) && !SagaViews.actions(saga).contains(action)) {
            return result(Kind.REFUSED, id, refusal(saga, action));
        }
        try {
            return switch (action) {
                case Advice.STOP ->
                    done(
                            sagas.stop(id, saga.revision(), who, why),
                            id,
                            "is stopped. To check and settle its call, see: " + TxnCommands.saga("show", id));
                case SIGNAL ->
                    done(
                            sagas.signal(id, order.seen(), value(order), who, why),
                            id,
                            "has the signal '" + saga.step().orElse("") + "'. To see how it continues, run: "
                                    + TxnCommands.saga("show", id));
                case Advice.TOOK_EFFECT, Advice.NO_EFFECT, DISCARD ->
                    done(settle(sagas, order), id, settled(saga, action));
                case CANCEL -> done(sagas.cancel(id, saga.revision(), who, why), id, cancelled(saga, sagas.show(id)));
                case ABANDON ->
                    done(
                            sagas.abandon(id, saga.revision(), who, why),
                            id,
                            "is abandoned. Nothing more is compensated, so repair the data by hand"
                                    + SagaAdvice.afterAbandon(saga));
                default ->
                    done(
                            sagas.retry(id, saga.revision(), who, why),
                            id,
                            "is retried. A running process, or the next one that starts, continues it");
            };
        } catch (IllegalStateException e) { // also if the pivot has begun meanwhile, which keeps the revision
            return new ActionResult(Kind.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private static String settled(SagaDetails before, String action) {
        SettleChoice choice = SagaChoices.of(before, action.equals(Advice.TOOK_EFFECT));
        return "is settled. " + choice.next() + ". See: " + TxnCommands.saga("show", before.id());
    }

    /** By the time of the second read, a compensation may already have run and failed. */
    private static String cancelled(SagaDetails before, Optional<SagaDetails> after) {
        Optional<Instant> attentionSince = after.flatMap(SagaDetails::attentionSince);
        String see = " See: " + TxnCommands.saga("show", before.id());
        if (attentionSince.isEmpty()) {
            return "is cancelled. A running process, or the next one that starts, compensates its steps"
                    + SagaAdvice.afterCancel(before);
        }
        return attentionSince.equals(before.attentionSince())
                ? "is cancelled, but stays stopped. Nothing is compensated until you resume or settle its call." + see
                : "is cancelled, and already needs attention" + SagaAdvice.afterCancel(before) + "." + see;
    }

    /** Uses only the revision that the operator saw, because a check says nothing about later calls. */
    private static boolean settle(SagaAdmin sagas, ActionRequest order) {
        String who = order.storedOperator();
        String why = order.storedReason();
        return order.result().isPresent()
                ? sagas.settle(order.key(), order.seen(), order.result().get().toByteArray(), who, why)
                : sagas.settle(order.key(), order.seen(), order.action().equals(Advice.TOOK_EFFECT), who, why);
    }

    private static byte[] value(ActionRequest order) {
        return order.result()
                .orElseThrow(() -> new IllegalArgumentException("The signal needs a value, but none was given"))
                .toByteArray();
    }

    private static String refusal(SagaDetails saga, String action) {
        String state = "is " + SagaViews.name(saga.state());
        if (saga.state().isFinished()) {
            return state + ", and cannot be changed";
        }
        if (action.equals(RETRY) && saga.waitsFor().isPresent()) {
            return "waits, and a retry ends no wait. See: " + TxnCommands.saga("show", saga.id());
        }
        return switch (action) {
            case SIGNAL -> "does not wait for a signal now. See: " + TxnCommands.saga("show", saga.id());
            case DISCARD -> "has no unreadable signal";
            case RETRY, RESUME ->
                saga.isRetrySafe()
                        ? state + ", and needs no retry"
                        : "was not retried, because you must check and settle its call. See: "
                                + TxnCommands.saga("show", saga.id());
            case CANCEL ->
                saga.abortCause().isEmpty()
                        ? "cannot be cancelled, because a step that cannot be undone has begun"
                        : "has already aborted";
            default -> throw new IllegalArgumentException("Sagas have no action '" + LogText.excerpt(action) + "'");
        };
    }

    private static ActionResult done(boolean isDone, String id, String text) {
        return isDone ? result(Kind.DONE, id, text) : changed(id);
    }

    private static ActionResult changed(String id) {
        return result(
                Kind.CHANGED, id, "has changed meanwhile, and was left as it is. See: " + TxnCommands.saga("show", id));
    }

    private static ActionResult result(Kind kind, String id, String text) {
        return new ActionResult(kind, "Saga '" + SecretMasking.hide(id) + "' " + text);
    }
}
