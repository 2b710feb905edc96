/**
 * How a call reaches the code of a participant, in TCC, sagas and XA alike. Not for applications: these classes may
 * change in any release.
 */
@NullMarked
package io.coordkit.txn.core.internal.participant;

import org.jspecify.annotations.NullMarked;
