package io.coordkit.console.internal;

import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnDesk;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.spi.TxnNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The decided transactions of TCC and two-phase commit, from one log or several. Thread-safe. */
public final class TransactionSection implements Section {
    public static final String RETRY = "retry";
    public static final String FORCE_COMMIT = "force-commit";
    public static final String FORCE_ABORT = "force-abort";

    private final TxnLogs logs;
    private final TxnActions actions;

    /** Asks no log yet. Several desks may have the same log. */
    public TransactionSection(List<TxnDesk> desks) {
        this.logs = new TxnLogs(desks);
        this.actions = new TxnActions(logs);
    }

    /** Returns the sections for transactions and prepared branches, as far as the application has coordinators. */
    static List<Section> ofRunning(LiveParts parts) {
        List<TxnService> services = new ArrayList<>(parts.all(Tcc.class));
        services.addAll(parts.all(TwoPhase.class));
        List<TxnDesk> desks = new ArrayList<>();
        for (TxnService service : services) {
            if (service.admin() instanceof TxnDesk.Source source) {
                desks.add(source.desk());
            }
        }
        return of(desks);
    }

    /** Returns the sections for transactions and prepared branches, as far as the desks have something to show. */
    public static List<Section> of(List<TxnDesk> desks) {
        List<Section> sections = new ArrayList<>();
        if (!desks.isEmpty()) {
            sections.add(new TransactionSection(desks));
        }
        if (desks.stream().anyMatch(desk -> desk.databases() != null)) {
            sections.add(new PreparedSection(desks));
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
                new Filter("gid", "Gid", List.of()),
                new Filter("state", "State", TxnPages.STATES),
                new Filter("participant", "Participant", List.of()),
                new Filter("older-than", "Older than", List.of(), true));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action(RETRY, "Retry", "A coordinator tells the participants the decision again.", true),
                new Action(
                        FORCE_COMMIT,
                        "End as committed",
                        "Stops the calls, and changes no data. Open branches stay unconfirmed until their participants"
                                + " ask for the decision, or you complete them by hand.",
                        false),
                new Action(
                        FORCE_ABORT,
                        "End as aborted",
                        "Stops the calls, and changes no data. Open branches keep their reservations until their"
                                + " participants ask for the decision, or you cancel them by hand.",
                        false));
    }

    @Override
    public Page list(Query query) {
        TxnPages pages = new TxnPages(logs, query);
        return query.filter("gid").map(TxnNames::gid).map(pages::search).orElseGet(pages::next);
    }

    @Override
    public Trouble trouble() {
        List<StuckTransactions> stuck =
                logs.all().stream().flatMap(desk -> desk.log().stuck().stream()).toList();
        return Trouble.of(
                stuck.stream().mapToLong(StuckTransactions::count).sum(),
                stuck.stream().flatMap(same -> same.causes().stream()).toList(),
                cause -> Trouble.filters(cause, "participant"));
    }

    @Override
    public Optional<Detail> show(String gid) {
        List<TxnLogs.Found> found = logs.find(TxnNames.gid(gid));
        if (found.isEmpty()) {
            return committedAlone(gid);
        }
        Detail detail = TxnViews.detail(found.get(0).desk(), found.get(0).entry());
        if (found.size() > 1) {
            detail.facts()
                    .put(
                            "in the other log",
                            TxnViews.name(found.get(1).entry().status().state()));
        }
        return Optional.of(detail);
    }

    private Optional<Detail> committedAlone(String gid) {
        for (TxnDesk desk : logs.all()) {
            XaAccess databases = desk.databases();
            Optional<Detail> detail = Optional.ofNullable(databases)
                    .flatMap(known -> known.committedAlone(gid))
                    .map(status -> TxnViews.detail(desk, TxnEntry.of(status, "")));
            if (detail.isPresent()) {
                detail.get().facts().put("coordinator", "its database alone");
                return detail;
            }
        }
        return Optional.empty();
    }

    @Override
    public Result act(Order order) {
        return switch (order.action()) {
            case RETRY -> retry(List.of(order)).get(0);
            case FORCE_COMMIT -> actions.force(order, true);
            case FORCE_ABORT -> actions.force(order, false);
            default -> throw new IllegalArgumentException("Transactions have no action '" + order.action() + "'");
        };
    }

    /** Retries many transactions, and returns a result for each order. */
    public List<Result> retry(List<Order> orders) {
        return actions.retry(orders);
    }
}
