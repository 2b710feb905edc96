package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.TxnBranch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the branches of a transaction while its body runs. Not thread-safe.
 */
public final class EnlistedBranches {
    private final String gid;
    private final String part;
    private final Set<String> participants;
    private final List<TxnBranch> branches = new ArrayList<>();
    private final List<RunRequests.Request> requests = new ArrayList<>();
    private @Nullable TxnException broken;
    private boolean ended;

    /**
     * @param part the coordinator's name in the settings, such as {@code tcc}
     * @param participants the names of the participants that can get a branch
     */
    public EnlistedBranches(String gid, String part, Set<String> participants) {
        this.gid = gid;
        this.part = part;
        this.participants = participants;
    }

    /** The transaction's global ID. */
    public String gid() {
        return gid;
    }

    /**
     * Adds a branch.
     *
     * @param payload the request, as the participant's codec has written it
     * @return the request. Its branch's ID is 1 for the first branch, 2 for the second, and so on. So if the body runs
     *     again, the same work gets the same ID
     * @throws IllegalArgumentException if no participant of that name is registered
     */
    public RunRequests.Request enlist(ParticipantType<?, ?> type, byte[] payload) {
        String participant = type.name();
        if (!participants.contains(participant)) {
            throw new IllegalArgumentException("This service has no participant '" + LogText.excerpt(participant)
                    + "', only " + participants.stream().sorted().toList() + ". "
                    + Remedy.addParticipant(part, participant));
        }
        String id = Integer.toString(next());
        var request = new RunRequests.Request(
                new TxnBranch(id, participant, PayloadSize.request(participant, payload)), type.request());
        add(request.branch());
        requests.add(request);
        return request;
    }

    /** The requests of the enlisted branches so far; see {@link RunRequests#isDatabase}. */
    public RunRequests requests(Predicate<String> isDatabase) {
        return new RunRequests(List.copyOf(requests), isDatabase);
    }

    /** The branches so far, as a view that cannot be changed. */
    public List<TxnBranch> branches() {
        return Collections.unmodifiableList(branches);
    }

    /** The number of the next branch, from 1. */
    public int next() {
        if (ended) {
            throw new IllegalStateException("Transaction '" + gid + "' takes no more branches: its body has returned");
        }
        return branches.size() + 1;
    }

    /** Adds a branch that has its ID already. */
    public void add(TxnBranch branch) {
        branches.add(branch);
    }

    /**
     * Makes this transaction fail, because another transaction had joined it and has failed. Perhaps only a part of the
     * other one's work is done. So this transaction must not commit, even if its body catches the failure.
     *
     * @param joined the global ID (gid) of the other transaction
     */
    public void fail(String joined, Throwable cause) {
        if (broken == null) {
            broken = new TxnException(
                    "This run of transaction '" + gid + "' cannot commit, because '" + joined
                            + "', which had joined it, failed: " + cause.getMessage(),
                    cause);
        }
    }

    /**
     * Checks that no transaction which had joined this one has failed.
     *
     * @throws TxnException if such a transaction has failed
     */
    public void requireNoJoinedFailure() {
        if (broken != null) {
            throw broken;
        }
    }

    /**
     * Accepts no more branches.
     *
     * @return all branches
     */
    public List<TxnBranch> end() {
        ended = true;
        return List.copyOf(branches);
    }
}
