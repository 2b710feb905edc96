package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The decided transactions of TCC and two-phase commit, from one log or several. Thread-safe. */
public final class TransactionSection implements Section, StoredValues {
    public static final String RETRY = Advice.RETRY;
    public static final String FORCE_COMMIT = "force-commit";
    public static final String FORCE_ABORT = "force-abort";

    private static final String FORCE_EFFECT =
            "The coordinator stops retrying, and no data is changed. Open branches that this console"
                    + " can see are stopped. All other branches may still carry out the decision.";

    private final TxnLogs logs;
    private final TxnActions actions;
    private final Supplier<List<BranchAdmin>> participants;

    /**
     * Asks no log yet.
     *
     * @param operatorViews several may have the same log
     * @param participants the tables of TCC participants that the tool can reach; asked at each use
     */
    public TransactionSection(List<TxnOperatorView> operatorViews, Supplier<List<BranchAdmin>> participants) {
        this.logs = new TxnLogs(operatorViews);
        this.actions = new TxnActions(logs, participants);
        this.participants = participants;
    }

    /** Returns the sections for transactions and prepared branches, as far as the application has coordinators. */
    public static List<Section> ofRunning(LiveParts parts, List<BranchAdmin> participants) {
        List<TxnService> services = new ArrayList<>(parts.all(Tcc.class));
        services.addAll(parts.all(TwoPhase.class));
        List<TxnOperatorView> operatorViews = new ArrayList<>();
        for (TxnService service : services) {
            if (service.admin() instanceof TxnOperatorView.Source source) {
                operatorViews.add(source.operatorView());
            }
        }
        return of(operatorViews, () -> participants);
    }

    /** Returns the sections for transactions and prepared branches, as far as the views have something to show. */
    public static List<Section> of(List<TxnOperatorView> operatorViews, Supplier<List<BranchAdmin>> participants) {
        List<Section> sections = new ArrayList<>();
        if (!operatorViews.isEmpty()) {
            sections.add(new TransactionSection(operatorViews, participants));
        }
        if (operatorViews.stream().anyMatch(operatorView -> operatorView.databases() != null)) {
            sections.add(new PreparedSection(operatorViews));
        }
        return sections;
    }

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public String title() {
        return "Transactions";
    }

    @Override
    public List<String> columns() {
        return TxnViews.COLUMNS;
    }

    @Override
    public List<Filter> filters() {
        return List.of(
                new Filter("gid", "Transaction ID", List.of()),
                new Filter("state", "State", TxnPages.STATES),
                new Filter("participant", "Participant", List.of()),
                new Filter("older-than", "Older than", List.of(), true));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action(RETRY, "Retry", "A coordinator resends the decision to the participants.", true),
                new Action(FORCE_COMMIT, "End as committed", FORCE_EFFECT, false),
                new Action(FORCE_ABORT, "End as aborted", FORCE_EFFECT, false));
    }

    @Override
    public SectionPage list(SectionQuery query) {
        TxnPages pages = new TxnPages(logs, query);
        return query.filter("gid").map(TxnNames::gid).map(pages::search).orElseGet(pages::next);
    }

    @Override
    public AttentionSummary attention() {
        List<StuckTransactions> stuck = logs.all().stream()
                .flatMap(operatorView -> operatorView.log().stuck().stream())
                .toList();
        return AttentionSummary.of(
                stuck.stream().mapToLong(StuckTransactions::count).sum(),
                stuck.stream().flatMap(same -> same.causes().stream()).toList(),
                cause -> AttentionSummary.filters(cause, "participant"));
    }

    @Override
    public List<String> gidsNeedingAttention() {
        return list(new SectionQuery(Map.of("state", "attention"), "", SectionQuery.MAX_ROWS)).rows().stream()
                .map(SectionRow::key)
                .toList();
    }

    @Override
    public boolean isDelayed() {
        return !list(new SectionQuery(Map.of("state", "unfinished", "older-than", "PT5S"), "", 1))
                .rows()
                .isEmpty();
    }

    @Override
    public Optional<ItemDetail> show(String gid) {
        List<TxnLogs.Found> found = logs.find(TxnNames.gid(gid));
        if (found.isEmpty()) {
            return committedAlone(gid);
        }
        ItemDetail detail =
                TxnViews.detail(found.get(0).operatorView(), found.get(0).entry(), participants);
        if (found.size() > 1) {
            detail.facts()
                    .put(
                            "in the other log",
                            TxnViews.name(found.get(1).entry().status().state()));
        }
        return Optional.of(detail);
    }

    @Override
    public String whyMissing(String gid) {
        return TxnActions.WHY_MISSING;
    }

    private Optional<ItemDetail> committedAlone(String gid) {
        for (TxnOperatorView operatorView : logs.all()) {
            XaAccess databases = operatorView.databases();
            Optional<ItemDetail> detail = Optional.ofNullable(databases)
                    .flatMap(known -> known.committedAlone(gid))
                    .map(status -> TxnViews.detail(operatorView, TxnEntry.of(status, ""), participants));
            if (detail.isPresent()) {
                detail.get().facts().put("coordinator", "its database alone");
                return detail;
            }
        }
        return Optional.empty();
    }

    /** The log keeps the requests. The results of tries are stored at the participants. */
    @Override
    public List<Value> values(String gid) {
        return logs.find(TxnNames.gid(gid)).stream()
                .limit(1)
                .filter(found -> found.entry().unreadable().isEmpty())
                .flatMap(found -> found.operatorView().log().branches(gid).stream())
                .map(branch -> new Value("request of " + TxnViews.label(TxnEntry.Branch.of(branch)), branch.payload()))
                .toList();
    }

    @Override
    public ActionResult act(ActionRequest order) {
        return switch (order.action()) {
            case RETRY -> retry(List.of(order)).get(0);
            case FORCE_COMMIT -> actions.force(order, true);
            case FORCE_ABORT -> actions.force(order, false);
            default ->
                throw new IllegalArgumentException(
                        "Transactions have no action '" + LogText.excerpt(order.action()) + "'");
        };
    }

    /** Retries many transactions, and returns a result for each order. */
    public List<ActionResult> retry(List<ActionRequest> orders) {
        return actions.retry(orders);
    }
}
