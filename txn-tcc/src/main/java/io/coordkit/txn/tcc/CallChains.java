package io.coordkit.txn.tcc;

import io.coordkit.CoordException;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Connects the participants of one service with its coordinator, for call chains. Participants call their children
 * through the coordinator's endpoints, and children ask for outcomes at the coordinator's address. The coordinator's log
 * has no part in a chain. Thread-safe.
 */
final class CallChains {
    private final Set<String> hosted = ConcurrentHashMap.newKeySet();

    /** By {@link ChildId#owner}. */
    private final Map<String, ChildInquiries> parents = new ConcurrentHashMap<>();

    private final Map<String, Silence> silences = new ConcurrentHashMap<>();

    /** Null until the coordinator has opened. It opens after the participants. */
    private volatile @Nullable CoordinatorEngine coordinator;

    static CallChains of(PartContext context) {
        return context.shared(CallChains.class, CallChains::new);
    }

    void connect(CoordinatorEngine opened) {
        coordinator = opened;
    }

    void host(String participant) {
        hosted.add(participant);
    }

    void answerFor(String participant, ChildInquiries answers) {
        parents.put(ChildId.ownerOf(participant), answers);
    }

    boolean isHosted(String participant) {
        return hosted.contains(participant);
    }

    Silence silenceOf(String child) {
        return silences.computeIfAbsent(child, _ -> new Silence());
    }

    /** Empty if the service has not declared that participant. */
    Optional<Link> linkTo(String child) {
        CoordinatorEngine opened = coordinator;
        return opened == null
                ? Optional.empty()
                : opened.endpoint(child)
                        .map(endpoint -> new Link(
                                child,
                                endpoint,
                                opened.home(),
                                opened.callTimeout().multipliedBy(4).dividedBy(5)));
    }

    /** Returns an endpoint that passes the outcome queries of children to their parents, and all others to the log. */
    InquiryEndpoint before(InquiryEndpoint log) {
        return inquiry -> ChildId.isOfChild(inquiry.origin()) ? askParent(inquiry) : log.ask(inquiry);
    }

    private CompletionStage<InquiryReply> askParent(Inquiry inquiry) {
        return ChildId.parse(inquiry.branch())
                .flatMap(id -> Optional.ofNullable(parents.get(id.owner())).map(parent -> parent.answer(inquiry, id)))
                .orElseGet(() -> CompletableFuture.failedStage(new TxnException(
                        CoordException.Kind.NOT_CONFIGURED,
                        "The participant that has called this child does not run in the service that was "
                                + "asked. Check the address in asks(...), and that the participant still has its name",
                        null)));
    }

    /**
     * The way to one child.
     *
     * @param home the name by which the child knows this service
     * @param limit less than the call timeout, so that a root with the same timeout learns which child is silent
     */
    record Link(String child, BranchEndpoint endpoint, String home, Duration limit) {
        /** Returns the parent's call as the child gets it. */
        BranchCall passOn(BranchCall parent, String branch, Payload request) {
            TxnOrigin root = parent.origin();
            String coordinator = CoordinatorId.parse(root.coordinator())
                    .orElseThrow()
                    .forChild()
                    .toString();
            return new BranchCall(
                    parent.gid(),
                    branch,
                    child,
                    parent.operation(),
                    parent.attempt(),
                    new TxnOrigin(home, coordinator, root.epoch(), root.deadline()),
                    request,
                    parent.reason());
        }

        /** Sends a call. The caller limits its wait, and then cancels the result. */
        CompletableFuture<TryReply> send(BranchCall call, boolean wantsResult) {
            try {
                return CallLimit.announce(
                        limit,
                        () -> wantsResult
                                ? endpoint.tryForResult(call).toCompletableFuture()
                                : CancellableStages.map(endpoint.call(call), TryReply::of));
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }
}
