package io.coordkit.txn.internal;

import io.coordkit.CoordException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the transaction log for an outcome query, in participants and in servers.
 *
 * <p>A log may have got its name after a branch was stored under {@code default}. An outcome query about such a branch
 * goes to all known logs. That is safe only if it has a {@link CoordinatorId#mark}, by which each other log rejects it.
 */
public final class NamedLogs {
    /** The name of a log, or of a service, that was given none. */
    public static final String UNNAMED = "default";

    private NamedLogs() {}

    /** Returns the endpoint for outcome queries with this origin; empty if none of these logs can have the outcome. */
    public static Optional<InquiryEndpoint> find(Map<String, InquiryEndpoint> logs, TxnOrigin origin) {
        InquiryEndpoint named = logs.get(origin.home());
        Map<String, InquiryEndpoint> others = new TreeMap<>(logs);
        others.remove(UNNAMED);
        if (!origin.home().equals(UNNAMED) || !hasMark(origin) || others.isEmpty()) {
            return Optional.ofNullable(named);
        }
        InquiryEndpoint renamed = inquiry -> askAll(others, inquiry);
        return Optional.of(named == null ? renamed : either(named, renamed));
    }

    /**
     * Returns one endpoint for two logs. The second is asked only if the first, which should be in this process,
     * rejects the outcome query's mark. The caller closes both.
     */
    public static InquiryEndpoint either(InquiryEndpoint first, InquiryEndpoint second) {
        return inquiry -> first.ask(inquiry)
                .exceptionallyCompose(failure -> isForeign(failure) && hasMark(inquiry.origin())
                        ? second.ask(inquiry)
                        : CompletableFuture.failedStage(failure));
    }

    /**
     * Adds a log of this process to those that a participant asks. Another service may have its name, or still be
     * unnamed. The mark then tells the logs apart.
     */
    public static void addOwn(Map<String, InquiryEndpoint> logs, String name, InquiryEndpoint own) {
        logs.replaceAll((known, other) -> known.equals(name) || known.equals(UNNAMED)
                ? inquiry -> (hasMark(inquiry.origin()) ? either(own, other) : other).ask(inquiry)
                : other);
        logs.putIfAbsent(name, own);
    }

    /** Asks all at once, so that a silent log does not delay the answer. */
    private static CompletionStage<InquiryReply> askAll(Map<String, InquiryEndpoint> logs, Inquiry inquiry) {
        CompletableFuture<InquiryReply> answer = new CompletableFuture<>();
        Map<String, Throwable> failures = new ConcurrentSkipListMap<>();
        logs.forEach((name, log) -> CompletableFuture.completedStage(inquiry)
                .thenCompose(log::ask)
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        answer.complete(reply);
                        return;
                    }
                    failures.put(name, Causes.unwrap(failure));
                    if (failures.size() == logs.size()) {
                        answer.completeExceptionally(unanswered(inquiry, failures));
                    }
                }));
        return answer;
    }

    /** If every log has rejected the mark, a setting is wrong. Otherwise the right log may be among those that failed. */
    private static TxnException unanswered(Inquiry inquiry, Map<String, Throwable> failures) {
        Map<String, String> reasons = new TreeMap<>();
        failures.forEach((name, failure) -> reasons.put(name, String.valueOf(failure.getMessage())));
        Throwable outage = failures.values().stream()
                .filter(failure -> !isForeign(failure))
                .findFirst()
                .orElse(null);
        return new TxnException(
                outage == null ? CoordException.Kind.NOT_CONFIGURED : CoordException.Kind.OUTCOME_UNKNOWN,
                "There is no inquiry endpoint for the log '" + UNNAMED + "' of coordinator '"
                        + inquiry.origin().coordinator() + "', and no log with a later name has answered for it."
                        + " Check the participant's asks(...). Failures: " + reasons,
                outage);
    }

    private static boolean hasMark(TxnOrigin origin) {
        return CoordinatorId.parse(origin.coordinator())
                .filter(id -> !id.mark().isEmpty())
                .isPresent();
    }

    private static boolean isForeign(Throwable failure) {
        return Causes.unwrap(failure) instanceof TxnException refusal
                && refusal.kind() == CoordException.Kind.NOT_CONFIGURED;
    }
}
