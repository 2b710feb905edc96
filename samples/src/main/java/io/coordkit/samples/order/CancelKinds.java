package io.coordkit.samples.order;

import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.service.RefusalCodes;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.TxnService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sorts the causes of cancelled orders into kinds that can be counted and shown to customers. */
final class CancelKinds {
    private CancelKinds() {}

    /** Why a transaction was aborted; {@link CancelKind#OTHER} if the transaction log does not have the cause. */
    static CancelKind of(TxnService coordinator, String gid) {
        return coordinator.abortCause(gid).map(CancelKinds::of).orElse(CancelKind.OTHER);
    }

    static CancelKind of(AbortCause cause) {
        return switch (cause.code()) {
            case REFUSED ->
                switch (cause.businessCode()) {
                    case RefusalCodes.OUT_OF_STOCK -> CancelKind.OUT_OF_STOCK;
                    case RefusalCodes.BUSY -> CancelKind.BUSY;
                    default -> CancelKind.OTHER;
                };
            case BUSY -> CancelKind.BUSY;
            case TIMED_OUT -> CancelKind.TIMED_OUT;
            case COORDINATOR_LOST, SHUT_DOWN, INTERRUPTED -> CancelKind.INTERRUPTED;
            default -> CancelKind.OTHER;
        };
    }

    /** The kind with this name in the database; unspecified if there is none, or if only a later version knows it. */
    static CancelKind ofStored(@Nullable String name) {
        return Stream.of(CancelKind.values())
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElse(CancelKind.CANCEL_KIND_UNSPECIFIED);
    }

    /**
     * Why an order was cancelled, in words for its customer; empty if it was not cancelled.
     *
     * @param reason the stored reason. It is shown only for {@link CancelKind#OUT_OF_STOCK}, where the inventory
     *     service has written it for customers. Other reasons that release 1 stored may contain statements,
     *     values and addresses
     */
    static String text(CancelKind kind, String reason) {
        return switch (kind) {
            case OUT_OF_STOCK -> reason;
            case BUSY -> "busy: too many orders for the same product at this moment";
            case TIMED_OUT -> "no decision before the deadline";
            case INTERRUPTED -> "the order service ended before the decision";
            case OTHER -> "the order could not be placed";
            case CANCEL_KIND_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }
}
