package io.coordkit.txn.core;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.core.internal.InquiryAnswers;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnLog;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Answers participants that ask for the outcome of a transaction. Reads the outcome from a transaction log. The process
 * that answers need not run a coordinator.
 *
 * <p>If a participant asks about an undecided transaction whose deadline has passed or whose coordinator has lost its
 * lease, the transaction is aborted. The abort is durable before the answer is given, so the coordinator cannot commit
 * any more. Questions about transactions of another log fail. Thread-safe.
 */
public final class LogInquiries implements InquiryEndpoint {
    private static final int THREADS = 2;

    private final InquiryAnswers answers;
    private final Runnable onClose;

    private LogInquiries(InquiryAnswers answers, Runnable onClose) {
        this.answers = answers;
        this.onClose = onClose;
    }

    /**
     * Returns an endpoint that answers from the given log, on two threads of its own. Closing the endpoint ends these
     * threads. The caller closes the log.
     */
    public static InquiryEndpoint on(TxnLog log) {
        ExecutorService threads = Threads.ofOpener().pool("coordkit-inquiry", THREADS);
        return new LogInquiries(new InquiryAnswers(log, threads, null, Set.of()), threads::shutdown);
    }

    /**
     * Returns an endpoint that answers from the given log, on the given threads. The caller closes both.
     *
     * @param threads run the requests to the log, which may block them. They must not be interrupted
     * @param identity the log's identity, from {@link LogIdentity#of}
     * @param replaced the marks of lost logs that this log replaces, see {@link LogIdentity#marked}. Undecided
     *     transactions of the lost logs are aborted
     * @deprecated Use {@link #on(TxnLog)}.
     */
    @Deprecated(since = "0.1.0")
    public static InquiryEndpoint on(TxnLog log, Executor threads, String identity, Set<String> replaced) {
        return new LogInquiries(new InquiryAnswers(log, threads, identity, replaced), () -> {});
    }

    @Override
    public void close() {
        onClose.run();
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return answers.ask(inquiry);
    }
}
