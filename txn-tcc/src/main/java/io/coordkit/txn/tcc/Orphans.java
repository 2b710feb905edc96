package io.coordkit.txn.tcc;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Cancels the children of rolled-back tries, if this process has called them. That only saves time: a child that hears
 * nothing asks by itself, and gets the same answer from {@link ChildInquiries}. Thread-safe.
 */
final class Orphans {
    /** With the default TTL, a child asks after this time. */
    private static final Duration MEMORY = Duration.ofSeconds(10);

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final CallChains chains;
    private final Scheduler scheduler;
    private final ChildInquiries answers;

    /** The children that may have reserved lately, whether their parents have committed or not. */
    private final Map<BranchKey, Set<BranchCall>> recent = new ConcurrentHashMap<>();

    Orphans(CallChains chains, Scheduler scheduler, ChildInquiries answers) {
        this.chains = chains;
        this.scheduler = scheduler;
        this.answers = answers;
    }

    /** Notes that a try is about to call this child. */
    void called(BranchCall parent, BranchCall child) {
        recent.computeIfAbsent(BranchKey.of(parent), key -> {
                    scheduler.schedule(MEMORY, () -> recent.remove(key));
                    return ConcurrentHashMap.newKeySet();
                })
                .add(child);
    }

    void refused(BranchCall parent, BranchCall child) {
        Optional.ofNullable(recent.get(BranchKey.of(parent))).ifPresent(children -> children.remove(child));
    }

    boolean mayExist(BranchCall parent) {
        return !recent.getOrDefault(BranchKey.of(parent), Set.of()).isEmpty();
    }

    /** Call this when the parent has ended. The result completes when the cancels have, or after a short wait. */
    CompletableFuture<Boolean> free(BranchCall parent, List<ChildTable.Child> recorded) {
        CompletableFuture<?>[] cancels =
                Objects.requireNonNullElse(recent.remove(BranchKey.of(parent)), Set.<BranchCall>of()).stream()
                        .filter(child -> recorded.stream()
                                .noneMatch(each -> each.branch().equals(child.branch())))
                        .map(child -> cancel(child).toCompletableFuture())
                        .toArray(CompletableFuture[]::new);
        CompletableFuture<Boolean> ended = CompletableFuture.allOf(cancels).handle((_, failure) -> failure == null);
        if (!ended.isDone()) {
            scheduler.schedule(MAX_WAIT, () -> ended.complete(false));
        }
        return ended;
    }

    private CompletionStage<Boolean> cancel(BranchCall tried) {
        return answers.answer(
                        new Inquiry(tried.gid(), tried.branch(), tried.origin()),
                        ChildId.parse(tried.branch()).orElseThrow())
                .thenCompose(answer -> answer instanceof InquiryReply.Cancel cancel
                        ? chains.linkTo(tried.participant())
                                .orElseThrow()
                                .send(cancelOf(tried, cancel.reason()), false)
                                .thenApply(_ -> true)
                        : CompletableFuture.completedStage(false));
    }

    static BranchCall cancelOf(BranchCall tried, String reason) {
        return new BranchCall(
                tried.gid(),
                tried.branch(),
                tried.participant(),
                Operation.CANCEL,
                1,
                tried.origin(),
                tried.payload(),
                reason);
    }
}
