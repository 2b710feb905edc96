package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.section.SettleActions;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.TxnCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The open branches in the databases of TCC participants: either the external branches, or the others. Thread-safe. */
public final class BranchSection implements Section, StoredValues {
    public static final String RETRY = Advice.RETRY;

    private static final List<String> STATES = List.of("attention");

    private final boolean isExternal;
    private final Supplier<List<BranchAdmin>> all;

    private record Found(BranchAdmin admin, BranchDetails branch) {}

    /** @param all is asked at each use, so it may connect late. Those of the other kind are ignored */
    public BranchSection(boolean isExternal, Supplier<List<BranchAdmin>> all) {
        this.isExternal = isExternal;
        this.all = all;
    }

    /** Returns the admins of the participants that run in this process. */
    public static List<BranchAdmin> runningAdmins(LiveParts parts) {
        List<Object> owners = new ArrayList<>(parts.all(BranchAdmins.class));
        parts.all(Tcc.class).forEach(tcc -> owners.add(tcc.admin()));
        return BranchAdmins.of(owners);
    }

    /** Returns a section for each kind of participant that these admins have. */
    public static List<BranchSection> of(List<BranchAdmin> admins) {
        return Stream.of(false, true)
                .map(outside -> new BranchSection(outside, () -> admins))
                .filter(BranchSection::hasTable)
                .toList();
    }

    private List<BranchAdmin> admins() {
        return all.get().stream()
                .filter(admin -> admin.isOutside() == isExternal)
                .toList();
    }

    /** Whether a participant of this kind has ever run. */
    public boolean hasTable() {
        return !admins().isEmpty();
    }

    @Override
    public String name() {
        return name(isExternal);
    }

    static String name(boolean isExternal) {
        return isExternal ? "outside" : "reservations";
    }

    @Override
    public String title() {
        return isExternal ? "Outside branches" : "Reservations";
    }

    @Override
    public List<String> columns() {
        return BranchViews.COLUMNS;
    }

    @Override
    public List<Filter> filters() {
        return List.of(new Filter("state", "State", STATES), new Filter("participant", "Participant", List.of()));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                SettleActions.stop(),
                new Action(
                        RETRY,
                        "Resume",
                        "Retries the same call. If you have changed data, resolve the call manually instead.",
                        false),
                SettleActions.tookEffect(),
                SettleActions.noEffect());
    }

    /** A position is the number of an admin, a space, and the last ID of that admin. */
    @Override
    public SectionPage list(SectionQuery query) {
        boolean onlyAttention = !query.choice("state", STATES).isEmpty();
        String[] position = (query.after().isEmpty() ? "0 " : query.after()).split(" ", 2);
        if (position.length < 2 || !position[0].matches("\\d{1,4}")) {
            throw new IllegalArgumentException("after must come from the previous page");
        }
        List<BranchAdmin> admins = admins();
        List<SectionRow> rows = new ArrayList<>();
        String after = position[1];
        for (int i = Integer.parseInt(position[0]); i < admins.size(); i++) {
            int room = query.limit() - rows.size();
            int wanted = query.isFiltered() ? BranchAdmins.SEARCH_PAGE : room;
            List<BranchDetails> read = admins.get(i).list(after, wanted);
            List<BranchDetails> found = read.stream()
                    .filter(branch -> !onlyAttention || !branch.problem().isEmpty())
                    .filter(query::fitsCause)
                    .filter(branch -> query.filter("participant")
                            .map(branch.participant()::equals)
                            .orElse(true))
                    .limit(room)
                    .toList();
            found.forEach(branch -> rows.add(BranchViews.row(branch)));
            if (found.size() == room) {
                return new SectionPage(rows, i + " " + found.getLast().id());
            }
            if (read.size() == wanted) {
                return new SectionPage(rows, i + " " + read.getLast().id());
            }
            after = "";
        }
        return new SectionPage(rows, "");
    }

    @Override
    public AttentionSummary attention() {
        List<AttentionCause> causes = admins().stream()
                .flatMap(admin ->
                        ((AttentionCause.Source) admin).causes().stream()) // only Coordkit creates these admins
                .toList();
        return AttentionSummary.of(causes, cause -> AttentionSummary.filters(cause, "participant"));
    }

    @Override
    public List<String> gidsNeedingAttention() {
        return admins().stream()
                .flatMap(admin -> admin.needingAttention(SectionQuery.MAX_ROWS).stream())
                .map(BranchDetails::gid)
                .toList();
    }

    /** If a gid has run twice, two databases may have a branch with this ID. One that needs attention comes first. */
    private List<Found> find(String id) {
        return admins().stream()
                .flatMap(admin -> admin.show(id).map(branch -> new Found(admin, branch)).stream())
                .sorted(Comparator.comparing(found -> found.branch().problem().isEmpty()))
                .toList();
    }

    @Override
    public Optional<ItemDetail> show(String id) {
        return find(id).stream().findFirst().map(found -> BranchViews.detail(found.branch(), isExternal));
    }

    @Override
    public String whyMissing(String id) {
        return "It may have ended, or be in another database. If it is "
                + (isExternal ? "a reservation" : "an external branch") + ", run: "
                + TxnCommands.branch(!isExternal, "show", SecretMasking.hide(id));
    }

    @Override
    public List<Value> values(String id) {
        return stored(id).map(stored -> stored.values(id)).orElse(List.of());
    }

    @Override
    public Optional<Expected> expectedResult(String id) {
        return stored(id).flatMap(stored -> stored.expectedResult(id));
    }

    private Optional<StoredValues> stored(String id) {
        return find(id).stream().findFirst().map(found -> (StoredValues) found.admin());
    }

    @Override
    public ActionResult act(ActionRequest order) {
        String id = order.key();
        String name = "Branch '" + SecretMasking.hide(id) + "' ";
        String show = TxnCommands.branch(isExternal, "show", id);
        List<Found> stored = find(id);
        if (stored.isEmpty()) {
            return new ActionResult(Kind.NOT_FOUND, name + "is not stored in this database");
        }
        List<Found> seen = stored.stream()
                .filter(found -> order.seen().isEmpty()
                        || order.seen().equals(found.branch().revision()))
                .toList();
        if (seen.stream().map(found -> found.branch().participant()).distinct().count() > 1) {
            return new ActionResult(Kind.REFUSED, name + "is in several databases. Choose one with --uri for: " + show);
        }
        try {
            if (seen.isEmpty() || !carryOut(order, seen.get(0))) {
                return new ActionResult(
                        Kind.CHANGED, name + "has changed meanwhile, and was left as it is. See: " + show);
            }
        } catch (IllegalStateException e) {
            return new ActionResult(Kind.REFUSED, String.valueOf(e.getMessage()));
        }
        if (order.action().equals(Advice.STOP)) {
            return new ActionResult(Kind.DONE, name + "is stopped. For the next steps, run: " + show);
        }
        return new ActionResult(
                Kind.DONE,
                name + outcome(order.action(), seen.get(0).branch())
                        + ". If its transaction needs attention, run with the coordinator's settings: "
                        + TxnCommands.retry(seen.get(0).branch().gid()));
    }

    private static String outcome(String action, BranchDetails before) {
        if (action.equals(RETRY)) {
            return "is retried";
        }
        SettleChoice choice = SettleChoice.of(before.call().orElseThrow(), action.equals(Advice.TOOK_EFFECT));
        return "is settled. " + choice.next();
    }

    private static boolean carryOut(ActionRequest order, Found found) {
        BranchAdmin admin = found.admin();
        String id = order.key();
        String revision = found.branch().revision();
        String who = order.storedOperator();
        String why = order.storedReason();
        return switch (order.action()) {
            case Advice.STOP -> admin.stop(id, revision, who, why);
            case RETRY -> admin.retry(id, revision, who, why);
            case Advice.NO_EFFECT -> admin.settle(id, revision, false, who, why);
            case Advice.TOOK_EFFECT ->
                order.result()
                        .map(result -> admin.settle(id, revision, result.toByteArray(), who, why))
                        .orElseGet(() -> admin.settle(id, revision, true, who, why));
            default ->
                throw new IllegalArgumentException("Branches have no action '" + LogText.excerpt(order.action()) + "'");
        };
    }
}
