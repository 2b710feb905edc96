package io.coordkit.console.internal.section;

import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnAdmin;
import java.util.Optional;

/**
 * An operator's request for one action on one item.
 *
 * @param seen {@link SectionRow#seen} of the row at which the operator looked. The action is rejected if the item has
 *     changed since. Empty to act on the item as it is now
 * @param operator who asks; it is logged with the reason, and stored where the store keeps a note
 * @param result what a resolved call has returned, or the value of a signal, if the action {@link
 *     Section.Action#takesResult}. It is never logged
 */
public record ActionRequest(
        String action, String key, String seen, String operator, String reason, Optional<Payload> result) {
    private static final int MAX_OPERATOR_LENGTH = 100;

    public ActionRequest(String action, String key, String seen, String operator, String reason) {
        this(action, key, seen, operator, reason, Optional.empty());
    }

    /** Returns the operator's name, cut to what the stores keep. */
    public String storedOperator() {
        return operator.substring(0, Math.min(operator.length(), MAX_OPERATOR_LENGTH));
    }

    /** Returns the reason without passwords. Throws an {@link IllegalArgumentException} if it is blank or too long. */
    public String storedReason() {
        return SecretMasking.hide(TxnAdmin.requireReason(reason));
    }
}
