package io.coordkit.txn.core;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.core.internal.InquiryAnswers;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnLog;
import java.util.Set;
import java.util.concurrent.CompletionStage;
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

    private final ExecutorService threads = Threads.ofOpener().pool("coordkit-inquiry", THREADS);
    private final InquiryAnswers answers;

    private LogInquiries(TxnLog log) {
        this.answers = new InquiryAnswers(log, threads, null, Set.of());
    }

    /**
     * Returns an endpoint that answers from the given log, on two threads of its own. Closing the endpoint ends these
     * threads. The caller closes the log.
     */
    public static InquiryEndpoint on(TxnLog log) {
        return new LogInquiries(log);
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return answers.ask(inquiry);
    }
}
