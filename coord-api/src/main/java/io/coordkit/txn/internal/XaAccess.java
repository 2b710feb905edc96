package io.coordkit.txn.internal;

import io.coordkit.CoordException;
import io.coordkit.txn.TxnStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What operators do with the databases of two-phase commit. Thread-safe. */
public interface XaAccess {
    /**
     * A prepared branch.
     *
     * @param database a database on whose server the branch is
     * @param branch the ID by which the log knows the branch
     * @param participant the coordinator's name for the participant that has prepared the branch; empty if the name is
     *     unknown; null if a coordinator has prepared it
     * @param otherLog the name of the log that decides, if this log is not known to be that one; otherwise empty
     * @param age how long ago this process first found the branch; null if unknown
     * @param handle null in a running coordinator, whose scans end the branch
     */
    record Prepared(
            String database,
            String gid,
            String branch,
            @Nullable String participant,
            String coordinator,
            Instant deadline,
            String otherLog,
            @Nullable Duration age,
            @Nullable Handle handle) {

        /**
         * Returns this branch in a commit; empty if it must be rolled back. Another run of the gid may have prepared the
         * same number at another participant.
         *
         * @param sentName the coordinator's name for the participant; empty if it is unknown
         */
        public Optional<TxnEntry.Branch> inCommit(TxnEntry entry, String sentName) {
            BranchIdentity prepared = BranchIdentity.of(gid, branch).sentTo(sentName);
            return entry.branches().stream()
                    .filter(each -> entry.status().state().isCommit())
                    .filter(each -> !BranchIdentity.of(entry.gid(), each.id())
                            .sentTo(each.participant())
                            .compare(prepared)
                            .isForeign())
                    .findFirst();
        }
    }

    /** One prepared branch in its database. All methods throw a {@link CoordException} if the database fails. */
    interface Handle {
        /** Whether the branch's log has the same name as this log. */
        boolean hasOurName();

        /** Whether it is proved that another log decides. Otherwise the settings may only lack the branch's database. */
        boolean isOfAnotherLog();

        /** Whether the branch must commit, if its participant has stored that in a three-phase commit. */
        Optional<Boolean> storedOutcome();

        /**
         * Commits or rolls back the branch. The decision must be durable before. Ends the connection that holds it.
         *
         * @return false if the branch had ended already
         */
        boolean end(boolean commit);
    }

    /** The prepared branches, and the failures of the databases that did not list theirs, by name. */
    record Listing(List<Prepared> branches, Map<String, CoordException> failures) {}

    Listing prepared();

    /** Returns the commit of a transaction that its only database has decided without the log. Changes nothing. */
    Optional<TxnStatus> committedAlone(String gid);

    /** Makes sure that no database commits a transaction without the log. Returns the commit if one has done so. */
    Optional<TxnStatus> preventAlone(String gid, String reason);
}
