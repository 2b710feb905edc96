package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Asks a transaction log for outcomes. The caller is never blocked, even if the log's endpoint blocks, throws
 * an exception, or never answers. Each log has two threads, which end when there is nothing to ask. A question fails
 * after 30 s without an answer. Thread-safe.
 */
public final class NonBlockingInquiries implements InquiryEndpoint {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int THREADS = 2;
    private static final int QUEUE = 100_000;

    private final InquiryEndpoint home;
    private final Scheduler scheduler;
    private final ThreadPoolExecutor threads;

    private NonBlockingInquiries(String name, InquiryEndpoint home, Scheduler scheduler) {
        this.home = home;
        this.scheduler = scheduler;
        this.threads = Threads.ofOpener().pool("coordkit-inquiry-" + name, THREADS, QUEUE);
    }

    /**
     * Wraps endpoints of transaction logs, so that they never block their callers.
     *
     * @param homes the endpoints by the name of the log; the caller closes them
     */
    public static Map<String, InquiryEndpoint> of(Map<String, InquiryEndpoint> homes, Scheduler scheduler) {
        return homes.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey,
                        home -> new NonBlockingInquiries(home.getKey(), home.getValue(), scheduler)));
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        CompletableFuture<InquiryReply> answer = new CompletableFuture<>();
        Scheduled late = scheduler.schedule(
                TIMEOUT,
                () -> answer.completeExceptionally(
                        new TimeoutException("no answer within " + LogText.duration(TIMEOUT))));
        try {
            threads.execute(() -> deliver(inquiry, answer));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new TimeoutException(QUEUE + " inquiries wait for an answer"));
        }
        return answer.whenComplete((reply, failure) -> late.cancel());
    }

    private void deliver(Inquiry inquiry, CompletableFuture<InquiryReply> answer) {
        if (answer.isDone()) {
            return; // the outcome query has timed out
        }
        var _ = CompletableFuture.completedFuture(inquiry)
                .thenCompose(home::ask)
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        answer.completeExceptionally(failure);
                    } else if (reply == null) { // by an endpoint that users have written
                        answer.completeExceptionally(new IllegalStateException("The inquiry endpoint answered null"));
                    } else {
                        answer.complete(reply);
                    }
                });
    }
}
