package io.coordkit.txn.core.internal;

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
import org.jspecify.annotations.Nullable;

/** Answers outcome queries from a log, by the rules that {@code LogInquiries} describes. Thread-safe. */
public final class InquiryAnswers implements InquiryEndpoint {
    private static final String REASON =
            "its coordinator had lost its lease, or its deadline had passed, before the decision";

    private final TxnLog log;
    private final Executor threads;
    private final Set<String> replaced;
    private volatile @Nullable String identity;

    /**
     * @param threads run the requests to the log, which may block them. They must not be interrupted
     * @param identity the result of {@link StoredLogId#of}, or null to read it when it is first needed
     * @param replaced the marks of lost logs that this log replaces
     */
    public InquiryAnswers(TxnLog log, Executor threads, @Nullable String identity, Set<String> replaced) {
        this.log = log;
        this.threads = threads;
        this.identity = identity;
        this.replaced = Set.copyOf(replaced);
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return CompletableFuture.supplyAsync(() -> answer(inquiry), threads);
    }

    private InquiryReply answer(Inquiry inquiry) {
        String coordinator = StoredLogId.own(inquiry.origin().coordinator(), this::identity, replaced);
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
            known = StoredLogId.of(log, "inquiries/1");
            identity = known;
        }
        return known;
    }
}
