package io.coordkit.console.internal.section;

import io.coordkit.txn.internal.Advice;
import java.util.List;

/**
 * What an operator reads first about an item: what is wrong, how far it has come, and what to do.
 *
 * @param cause one sentence without a full stop. If nothing is wrong, it gives the item's state
 * @param error the last error; may be empty
 * @param advice only what is valid now. The page offers no other action
 */
public record Guide(String cause, String error, Timeline timeline, List<Advice> advice) {}
