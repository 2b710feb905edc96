package io.coordkit.txn.coordinator;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.coordinator.internal.NonBlockingInquiries;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Internal: asks a transaction log for the outcomes of transactions, without blocking the caller.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code NonBlockingInquiries}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class DetachedInquiries implements InquiryEndpoint {
    private final InquiryEndpoint endpoint;

    private DetachedInquiries(InquiryEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    public static Map<String, InquiryEndpoint> of(Map<String, InquiryEndpoint> homes, Scheduler scheduler) {
        return NonBlockingInquiries.of(homes, scheduler).entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, home -> new DetachedInquiries(home.getValue())));
    }

    @Override
    public CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        return endpoint.ask(inquiry);
    }
}
