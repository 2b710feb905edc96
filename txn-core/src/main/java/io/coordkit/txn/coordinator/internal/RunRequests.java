package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.spi.TxnBranch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The requests that one run has for its participants. Immutable.
 *
 * @param isDatabase tells by its name whether a branch is in one of the coordinator's own databases, and has no request
 */
public record RunRequests(List<Request> all, Predicate<String> isDatabase) {
    /** A branch, with the codec that has written its payload. */
    public record Request(TxnBranch branch, Codec<?> codec) {
        /** A request gets other bytes when its class gains a property, even if the property has no value. */
        public boolean isSame(Payload earlier) {
            return branch.payload().equals(earlier) || isWrittenAgain(codec, earlier);
        }

        private <Q> boolean isWrittenAgain(Codec<Q> today, Payload earlier) {
            try {
                return Payload.of(today.write(PayloadChecks.readNew(today, earlier.toByteArray())))
                        .equals(branch.payload());
            } catch (IOException | RuntimeException unreadable) {
                return false;
            }
        }
    }

    /**
     * Returns a participant whose requests differ from those of a commit. The order does not count, because threads of a
     * body add their branches in any order.
     *
     * @param isComplete false if the body has failed, so that it may not have made all its requests
     * @param mayBeReadOnly the branches that the commit may lack, because they have ended with their vote
     */
    Optional<String> differenceFrom(List<TxnBranch> committed, boolean isComplete, Predicate<TxnBranch> mayBeReadOnly) {
        List<TxnBranch> onlyCommitted = new ArrayList<>(committed);
        onlyCommitted.removeIf(branch -> isDatabase.test(branch.participant()));
        for (Request request : all) {
            String participant = request.branch().participant();
            Predicate<TxnBranch> isIts = branch -> branch.participant().equals(participant);
            Optional<TxnBranch> same = onlyCommitted.stream()
                    .filter(isIts.and(branch -> request.isSame(branch.payload())))
                    .findFirst();
            if (same.isPresent()) {
                onlyCommitted.remove(same.get());
            } else if (!mayBeReadOnly.test(request.branch())
                    || (!isComplete && onlyCommitted.stream().anyMatch(isIts))) {
                return Optional.of(participant);
            }
        }
        return onlyCommitted.stream()
                .filter(any -> isComplete)
                .map(TxnBranch::participant)
                .findFirst();
    }
}
