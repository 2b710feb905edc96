package io.coordkit.txn.internal;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnRecord;
import java.util.Optional;

/**
 * What identifies a branch: its log, gid, number, participant and request. Gid and number alone are not enough. Two
 * logs can use the same gid, and a gid that runs again can give a number to other work. Guards, outcome queries and
 * coordinators all compare branches by {@link #compare}.
 *
 * <p>An empty text stands for an unknown part, which matches every value. Immutable.
 *
 * @param logMark see {@link CoordinatorId#mark}
 * @param sentName the coordinator's name for the participant
 * @param ownName the participant's name for itself. Only its guard knows this name
 * @param requestHash see {@link io.coordkit.txn.Payload#sha256}
 */
public record BranchIdentity(
        String logName,
        String logMark,
        String gid,
        String number,
        String sentName,
        String ownName,
        String requestHash) {
    /** The first part in which two branches differ. */
    public enum Difference {
        NONE,
        LOG,
        GID,
        NUMBER,
        PARTICIPANT,
        REQUEST;

        /** Whether more than the request differs. A call about one of the branches must then leave the other alone. */
        public boolean isForeign() {
            return this != NONE && this != REQUEST;
        }
    }

    /** A stored branch that knows its identity. */
    public interface Source {
        BranchIdentity identity();
    }

    /** Returns a branch whose other parts are unknown. */
    public static BranchIdentity of(String gid, String number) {
        return new BranchIdentity("", "", gid, number, "", "", "");
    }

    public static BranchIdentity of(String gid, TxnBranch branch) {
        return of(gid, branch.id())
                .sentTo(branch.participant())
                .withRequest(branch.payload().sha256());
    }

    public static BranchIdentity of(BranchCall call) {
        return withoutRequest(call).withRequest(call.payload().sha256());
    }

    /** Does not compute the hash, which {@link Difference#isForeign} does not need. */
    public static BranchIdentity withoutRequest(BranchCall call) {
        return of(call.gid(), call.branch())
                .inLog(call.origin().home(), call.origin().coordinator())
                .sentTo(call.participant());
    }

    /** Leaves the log unknown, because a log answers only outcome queries about its own transactions. */
    public static BranchIdentity of(Inquiry inquiry) {
        return of(inquiry.gid(), inquiry.branch()).sentTo(inquiry.participant()).withRequest(inquiry.payloadHash());
    }

    /** Returns this branch in the log of that coordinator, whose name may end with the log's mark. */
    public BranchIdentity inLog(String name, String coordinator) {
        String mark = CoordinatorId.parse(coordinator).map(CoordinatorId::mark).orElse("");
        return new BranchIdentity(name, mark, gid, number, sentName, ownName, requestHash);
    }

    public BranchIdentity sentTo(String name) {
        return new BranchIdentity(logName, logMark, gid, number, name, ownName, requestHash);
    }

    public BranchIdentity ownedBy(String name) {
        return new BranchIdentity(logName, logMark, gid, number, sentName, name, requestHash);
    }

    public BranchIdentity withRequest(String hash) {
        return new BranchIdentity(logName, logMark, gid, number, sentName, ownName, hash);
    }

    /** Names of logs count only if a mark is unknown. So a log can be renamed, and two logs can have one name. */
    public Difference compare(BranchIdentity other) {
        boolean lacksMark = logMark.isEmpty() || other.logMark.isEmpty();
        if (lacksMark ? differ(logName, other.logName) : differ(logMark, other.logMark)) {
            return Difference.LOG;
        }
        if (differ(gid, other.gid)) {
            return Difference.GID;
        }
        if (differ(number, other.number)) {
            return Difference.NUMBER;
        }
        if (differ(sentName, other.sentName) || differ(ownName, other.ownName)) {
            return Difference.PARTICIPANT;
        }
        return differ(requestHash, other.requestHash) ? Difference.REQUEST : Difference.NONE;
    }

    /** Compares this branch with the one that has its number in a decision. */
    public Difference compareWithDecided(TxnRecord entry) {
        return findIn(entry).map(decided -> compare(of(entry.gid(), decided))).orElse(Difference.NUMBER);
    }

    /** Returns the branch that has this number in a decision. */
    public Optional<TxnBranch> findIn(TxnRecord entry) {
        return entry.branches().stream()
                .filter(decided -> decided.id().equals(number))
                .findFirst();
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /** Returns the refusal of a call that has met this branch, and differs from it in that part. */
    public BranchReply.Refused refuse(BranchCall call, Difference difference) {
        String why = switch (difference) {
            case LOG ->
                "comes from log " + withoutRequest(call).log() + ", but log " + log()
                        + " has used this gid before. Equal gids collide in one guard table, even at different"
                        + " participants. Give the transactions of different logs different gids";
            case PARTICIPANT ->
                "is about a branch of another participant, " + participant()
                        + ". An earlier run of this gid has called that one, or the participant was renamed";
            case REQUEST ->
                "has another payload than this branch was called with before. An earlier run of this gid"
                        + " had another request, or another version of the request's class";
            case NONE, GID, NUMBER -> throw new IllegalArgumentException(call + " does not conflict with " + this);
        };
        return new BranchReply.Refused(BranchReply.Code.PAYLOAD_MISMATCH, call + " " + why);
    }

    private String log() {
        return "'" + logName + "'" + (logMark.isEmpty() ? "" : " (#" + logMark + ")");
    }

    private String participant() {
        return differ(sentName, ownName)
                ? "'" + ownName + "' (called as '" + sentName + "')"
                : "'" + (ownName.isEmpty() ? sentName : ownName) + "'";
    }
}
