package io.coordkit.txn.core;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.core.internal.DivergedBranches;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Answers participants that ask for the outcome of a transaction. Reads the outcome from a transaction log. The process
 * that answers need not run a coordinator.
 *
 * <p>If a participant asks about an undecided transaction whose deadline has passed or whose coordinator has lost its
 * lease, the transaction is aborted. The abort is durable before the answer is given, so the coordinator cannot commit
 * any more. Questions about transactions of another log fail. Thread-safe.
 */
@SuppressWarnings("deprecation")
public final class LogInquiries implements InquiryEndpoint {
    private static final String REASON =
            "its coordinator had lost its lease, or its deadline had passed, before the decision";

    private static final int THREADS = 2;

    private final TxnLog log;
    private final Executor threads;
    private final Set<String> replaced;
    private final Runnable onClose;
    private volatile @Nullable String identity;

    private LogInquiries(
            TxnLog log, Executor threads, @Nullable String identity, Set<String> replaced, Runnable onClose) {
        this.log = log;
        this.threads = threads;
        this.identity = identity;
        this.replaced = Set.copyOf(replaced);
        this.onClose = onClose;
    }

    /**
     * Returns an endpoint that answers from the given log, on two threads of its own. Closing the endpoint ends these
     * threads. The caller closes the log.
     */
    public static InquiryEndpoint on(TxnLog log) {
        ExecutorService threads = Threads.ofOpener().pool("coordkit-inquiry", THREADS);
        return new LogInquiries(log, threads, null, Set.of(), threads::shutdown);
    }

    /**
     * Returns an endpoint that answers from the given log, on the given threads. The caller closes both.
     *
     * @param threads run the requests to the log, which may block them. They must not be interrupted
     * @param identity the log's identity, from {@link LogIdentity#of}
     * @param replaced the marks of lost logs that this log replaces, see {@link LogIdentity#marked}. Undecided
     *     transactions of the lost logs are aborted
     * @deprecated Internal: coordinators call this. Applications use {@link #on(TxnLog)}.
     */
    @Deprecated(since = "0.1.0")
    public static InquiryEndpoint on(TxnLog log, Executor threads, String identity, Set<String> replaced) {
        return new LogInquiries(log, threads, identity, replaced, () -> {});
    }

    @Override
    public void close() {
        onClose.run();
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return CompletableFuture.supplyAsync(() -> answer(inquiry), threads);
    }

    private InquiryReply answer(Inquiry inquiry) {
        String coordinator = LogIdentity.own(inquiry.origin().coordinator(), this::identity, replaced);
        TxnProposal abort = new TxnProposal(
                inquiry.gid(), Decision.abort(REASON), inquiry.origin().deadline(), coordinator, List.of());
        InquiryReply answer = log.resolve(abort)
                .map(transaction -> InquiryReply.to(inquiry, transaction))
                .orElseGet(InquiryReply.Undecided::new);
        DivergedBranches.check(log, inquiry, answer);
        return answer;
    }

    private String identity() {
        String known = identity;
        if (known == null) {
            known = LogIdentity.of(log, "inquiries/1");
            identity = known;
        }
        return known;
    }
}
