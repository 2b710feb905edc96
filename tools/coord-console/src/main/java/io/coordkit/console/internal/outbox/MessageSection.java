package io.coordkit.console.internal.outbox;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SummarySection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.OutboxAdmin.Waiting;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The messages of an outbox that are not delivered yet, and those that operators have skipped. Thread-safe. */
public final class MessageSection implements Section, StoredValues {
    public static final String RETRY = Advice.RETRY;
    public static final String SKIP = "skip";

    /** How long a skip waits for the end of a delivery that is running. */
    private static final Duration WAIT_FOR_ATTEMPT = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(250);

    private static final Logger log = LoggerFactory.getLogger(MessageSection.class);

    private final Supplier<OutboxAdmin> admin;

    /** @param admin is asked at each use, so it may connect late */
    public MessageSection(Supplier<OutboxAdmin> admin) {
        this.admin = admin;
    }

    /** Returns the section with the undelivered messages of each destination, the longest wait first. */
    public Section backlog() {
        return new SummarySection(
                "backlog",
                "Backlog",
                MessageViews.OF_BACKLOG,
                () -> admin.get().backlogs().stream()
                        .sorted(Comparator.comparing(OutboxAdmin.Backlog::oldestAge)
                                .reversed())
                        .map(MessageViews::row)
                        .toList());
    }

    @Override
    public String name() {
        return "messages";
    }

    @Override
    public String title() {
        return "Messages";
    }

    @Override
    public List<String> columns() {
        return MessageViews.COLUMNS;
    }

    @Override
    public List<Filter> filters() {
        return List.of(
                new Filter("id", "ID", List.of()),
                new Filter("state", "State", MessagePages.STATES),
                new Filter("destination", "Destination", List.of()),
                new Filter("key", "Key", List.of()),
                new Filter("older-than", "Older than", List.of(), true));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action(RETRY, "Retry", "Retries the delivery now, without waiting for the backoff.", true),
                new Action(
                        SKIP,
                        "Skip",
                        "Skips the message permanently, so that later messages with its key are delivered. An"
                                + " earlier attempt may have reached the destination.",
                        false));
    }

    @Override
    public SectionPage list(SectionQuery query) {
        return new MessagePages(admin.get(), query).next();
    }

    @Override
    public AttentionSummary attention() {
        if (!(admin.get() instanceof AttentionCause.Source source)) {
            return AttentionSummary.byReading(
                    this::list, row -> "The delivery to '" + row.cells().get("destination") + "' has failed");
        }
        return AttentionSummary.of(
                source.causes(),
                cause -> cause.kind() == AttentionCause.Kind.PROCESS
                        ? Map.of("destination", cause.subject())
                        : AttentionSummary.filters(cause, "destination"));
    }

    @Override
    public Optional<ItemDetail> show(String id) {
        OutboxAdmin outbox = admin.get();
        return MessagePages.find(outbox, id)
                .map(message -> MessageViews.detail(
                        message, MessagePages.blocking(outbox, message), MessagePages.behind(outbox, message)));
    }

    @Override
    public String whyMissing(String id) {
        return "The message was delivered, unless its ID is wrong";
    }

    @Override
    public List<Value> values(String id) {
        return admin.get() instanceof StoredValues stored ? stored.values(id) : List.of();
    }

    @Override
    public ActionResult act(ActionRequest order) throws InterruptedException {
        if (!List.of(RETRY, SKIP).contains(order.action())) {
            throw new IllegalArgumentException("Messages have no action '" + LogText.excerpt(order.action()) + "'");
        }
        long start = System.nanoTime();
        Optional<ActionResult> result = tryAction(order);
        while (result.isEmpty() && System.nanoTime() - start < WAIT_FOR_ATTEMPT.toNanos()) {
            Thread.sleep(PAUSE.toMillis());
            result = tryAction(order);
        }
        return result.orElseGet(() -> result(
                Kind.CHANGED, order.key(), "is being delivered, and was left as it is. Try again after this attempt"));
    }

    /** Returns empty if a delivery is in the way. */
    private Optional<ActionResult> tryAction(ActionRequest order) {
        String who = order.storedOperator();
        String why = order.storedReason();
        String id = order.key();
        OutboxAdmin outbox = admin.get();
        Waiting message = outbox.show(id).orElse(null);
        if (message == null) {
            return Optional.of(
                    result(Kind.NOT_FOUND, id, "is not waiting. It was delivered or skipped, or its id is wrong"));
        }
        // A number of failures comes from the option --if-failures.
        if (!List.of("", MessageViews.revision(message), Integer.toString(message.failures()))
                .contains(order.seen())) {
            return Optional.of(changed(id));
        }
        if (order.action().equals(RETRY)) {
            return retry(outbox, message, who + ": " + why);
        }
        if (message.isBeingDelivered() || !outbox.skip(id, message.failures(), who, why)) {
            return Optional.empty();
        }
        return Optional.of(result(
                Kind.DONE,
                id,
                "is skipped, and the later messages of its key continue. The table coordkit_outbox_skipped keeps it"));
    }

    private static Optional<ActionResult> retry(OutboxAdmin outbox, Waiting message, String signature) {
        String id = message.id();
        if (message.failures() == 0) {
            return Optional.of(result(Kind.REFUSED, id, "has not failed, and needs no retry"));
        }
        if (message.isBeingDelivered()) {
            return Optional.of(result(Kind.DONE, id, "is already being delivered again"));
        }
        if (!outbox.retry(id, message.failures())) {
            return Optional.empty();
        }
        log.warn("Message {}: retried by {}", id, LogText.line(signature));
        return Optional.of(
                result(Kind.DONE, id, "is retried. A running sender, or the next one that starts, delivers it again"));
    }

    private static ActionResult changed(String id) {
        return result(
                Kind.CHANGED,
                id,
                "has changed meanwhile, and was left as it is. See: " + TxnCommands.message("show", id));
    }

    private static ActionResult result(Kind kind, String id, String text) {
        return new ActionResult(kind, "Message '" + SecretMasking.hide(id) + "' " + text);
    }
}
