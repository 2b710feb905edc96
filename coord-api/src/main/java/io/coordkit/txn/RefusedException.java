package io.coordkit.txn;

import io.coordkit.CoordException;
import io.coordkit.txn.spi.BranchReply;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a participant's business logic to refuse a try or a prepare, for example because a product is out of stock.
 * The participant's local transaction is rolled back, and the whole distributed transaction is aborted.
 *
 * <p>The reason is human-readable. The caller of the transaction gets up to 500 characters of it, and may show them to
 * customers. The optional business code is machine-readable. The caller finds it in {@link AbortCause#businessCode}.
 * The reason and the code are often copied from the answer of another service. So a null or malformed value causes no
 * error, and the call is still refused.
 */
public final class RefusedException extends CoordException {
    private static final long serialVersionUID = 1L;

    private final BranchReply.Code code;
    private final String businessCode;

    /**
     * Refuses for a business reason.
     *
     * @param reason a sentence for people
     */
    public RefusedException(@Nullable String reason) {
        this(BranchReply.Code.BUSINESS, reason);
    }

    /**
     * Refuses for a business reason, with a code for the program that began the transaction.
     *
     * @param businessCode such as {@code out-of-stock}: 1 to 23 ASCII letters, digits, hyphens and underscores. Any
     *     other code is left out with a warning
     * @param reason a sentence for people
     */
    public RefusedException(@Nullable String businessCode, @Nullable String reason) {
        this(BranchReply.Code.BUSINESS, businessCode, reason);
    }

    /**
     * Refuses for a reason of the given kind. Coordkit uses this constructor for technical reasons, for example if the
     * calls for a branch come in the wrong order.
     *
     * @param code the kind of refusal
     * @param reason a sentence for people
     */
    public RefusedException(BranchReply.Code code, @Nullable String reason) {
        this(code, "", reason);
    }

    private RefusedException(BranchReply.Code code, @Nullable String businessCode, @Nullable String reason) {
        super(Kind.REFUSED, Objects.requireNonNullElse(reason, "no reason was given"), null);
        this.code = code;
        this.businessCode = Objects.requireNonNullElse(businessCode, "");
    }

    /** Returns this refusal as the participant's reply to the coordinator. */
    public BranchReply.Refused toReply() {
        return new BranchReply.Refused(code, String.valueOf(getMessage())).withBusinessCode(businessCode);
    }
}
