package io.coordkit.txn.tcc;

import io.coordkit.CoordException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.NonBlockingInquiries;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Answers the outcome queries of one participant's children. A child is confirmed only if its parent is confirmed, and
 * has recorded it. Thread-safe.
 */
final class ChildInquiries {
    private static final int THREADS = 2;

    private final String name;
    private final Duration retention;
    private final Map<String, InquiryEndpoint> logs;
    private final RowTransactions rows;
    private final NotesTable parents;
    private final ChildTable children;
    private final Executor threads;

    ChildInquiries(ParticipantRuntime runtime, RowTransactions rows, NotesTable parents, ChildTable children) {
        this.name = runtime.name();
        this.retention = runtime.retention();
        this.logs = NonBlockingInquiries.of(runtime.homes(), runtime.scheduler());
        this.rows = rows;
        this.parents = parents;
        this.children = children;
        this.threads = runtime.client().threads().pool("coordkit-child-inquiry", THREADS);
    }

    CompletionStage<InquiryReply> answer(Inquiry child, ChildId id) {
        return CompletableFuture.supplyAsync(() -> byParent(child, id), threads)
                .thenCompose(
                        known -> known.map(CompletableFuture::completedStage).orElseGet(() -> byRoot(child, id)));
    }

    /** Empty if the parent has no row: its try is still to commit, or was rolled back. */
    private Optional<InquiryReply> byParent(Inquiry child, ChildId id) {
        BranchKey key = new BranchKey(child.gid(), id.parent());
        String mark = ChildId.ofParent(child.origin()).orElseThrow().mark();
        BranchIdentity wanted = new BranchIdentity("", mark, key.gid(), key.branch(), "", "", "");
        return rows.change(key, sql -> {
            StoredBranch parent = parents.lock(sql, key).orElse(null);
            if (parent == null
                    || !parent.participant().equals(name)
                    || parent.identity().compare(wanted).isForeign()) {
                return Optional.empty();
            }
            if (parent.stored().isStopped()) {
                return Optional.of(new InquiryReply.Undecided());
            }
            long epoch = child.origin().epoch();
            // A try that has committed never runs again, so it cannot record the child later.
            if (children.lock(sql, key).stream().noneMatch(each -> each.branch().equals(child.branch()))) {
                return Optional.of(
                        new InquiryReply.Cancel(epoch, "the try that has called this child was rolled back"));
            }
            return Optional.of(
                    switch (parent.stored()) {
                        case CONFIRMED -> new InquiryReply.Confirm(epoch);
                        case CANCELLED -> new InquiryReply.Cancel(epoch, "its parent was cancelled");
                        default -> new InquiryReply.Undecided();
                    });
        });
    }

    /**
     * A retry of the parent's try can adopt the child until the root has decided. So the row is read again after that.
     */
    private CompletionStage<InquiryReply> byRoot(Inquiry child, ChildId id) {
        String home = Stream.concat(logs.keySet().stream(), Stream.of(NamedLogs.UNNAMED))
                .filter(known -> ChildId.rootOf(known).equals(id.root()))
                .findFirst()
                .orElse(NamedLogs.UNNAMED);
        TxnOrigin asked = child.origin();
        TxnOrigin root =
                new TxnOrigin(home, ChildId.ofParent(asked).orElseThrow().toString(), asked.epoch(), asked.deadline());
        return NamedLogs.find(logs, root)
                .orElseThrow(() ->
                        unanswerable("cannot ask the root of this child's transaction. Add asks(...) for that log"))
                .ask(new Inquiry(child.gid(), id.parent(), root).about(name, ""))
                .thenApplyAsync(
                        decision -> decision instanceof InquiryReply.Undecided
                                ? decision
                                : byParent(child, id).orElseGet(() -> withoutParent(child, decision)),
                        threads);
    }

    private InquiryReply withoutParent(Inquiry child, InquiryReply decision) {
        if (decision instanceof InquiryReply.Cancel) {
            return decision;
        }
        if (child.origin().deadline().plus(retention).isBefore(Instant.now())) {
            return new InquiryReply.Cancel(child.origin().epoch(), "its parent has ended without it");
        }
        throw unanswerable("has no row for the committed parent of this child. Check that the child asks the "
                + "service that has called it, and that no other service has the same name");
    }

    private TxnException unanswerable(String why) {
        return new TxnException(CoordException.Kind.NOT_CONFIGURED, "Participant '" + name + "' " + why, null);
    }
}
