package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.XaAccess.Handle;
import io.coordkit.txn.internal.XaAccess.Prepared;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds out whether each prepared branch of one transaction commits. Every answer is durable in the log before it is
 * returned, so no coordinator and no other operator can choose the opposite.
 *
 * <p>Who has acted, and why, is an entry of its own in the log. It has the form of an abort, because all logs and all
 * releases keep that, and only its first writer succeeds.
 *
 * @param signature the operator's name and reason
 */
record PreparedDecisions(LogAccess log, String gid, String signature) {
    private static final int MAX_GID = 64;

    /** No branch may be ended. The message continues a sentence that begins with the transaction. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

    /**
     * Returns true for each branch of this log that commits, and false for the others.
     *
     * @param participants the names of unknown participants, by their branches
     */
    Map<Prepared, Boolean> byLog(List<Prepared> all, Map<String, String> participants) throws Refusal {
        List<Prepared> own =
                all.stream().filter(branch -> branch.otherLog().isEmpty()).toList();
        if (own.isEmpty()) {
            throw new Refusal("belongs to another log or database. See: " + TxnCommands.IN_DOUBT);
        }
        if (log.find(gid).isEmpty()) {
            abortOverdue(own);
        }
        TxnEntry entry = log.find(gid).orElseThrow();
        if (!entry.unreadable().isEmpty()) {
            throw new Refusal("cannot be read by this version. See: " + TxnCommands.show(gid));
        }
        Map<Prepared, Boolean> plan = new LinkedHashMap<>();
        for (Prepared branch : own) {
            boolean isUnknown = "".equals(branch.participant());
            String name = isUnknown
                    ? participants.getOrDefault(branch.branch(), "")
                    : Objects.requireNonNullElse(branch.participant(), "");
            Optional<TxnEntry.Branch> committed = branch.inCommit(entry, name);
            if (committed.isPresent() && isUnknown && name.isEmpty()) {
                throw new Refusal("has committed branch " + branch.branch() + " at participant '"
                        + committed.get().participant() + "'. An earlier run may have prepared it at another one. Find"
                        + " out whose database has the branch, and run: "
                        + TxnCommands.end(gid, "--participant " + branch.branch() + "=NAME"));
            }
            requireNotStoredOtherwise(branch, committed.isPresent());
            plan.put(branch, committed.isPresent());
        }
        log.abort(entryName("ended"), "no transaction: prepared branches of '" + gid + "' were ended by " + signature);
        return plan;
    }

    /** A commit that arrives first stands. */
    private void abortOverdue(List<Prepared> branches) throws Refusal {
        if (deadline(branches).isAfter(log.now())) {
            throw new Refusal("is undecided, and can commit until " + deadline(branches) + ". Wait, or abort it first: "
                    + TxnCommands.force(gid, false));
        }
        log.abort(gid, "forced: " + signature);
    }

    /** Returns the operator's decision for each branch of a lost log. */
    Map<Prepared, Boolean> byOperator(List<Prepared> all, boolean commit) throws Refusal {
        List<Prepared> foreign =
                all.stream().filter(branch -> !branch.otherLog().isEmpty()).toList();
        if (foreign.isEmpty()) {
            throw new Refusal("belongs to this log, which is not lost. Run: " + TxnCommands.end(gid));
        }
        for (Prepared branch : foreign) {
            requireOfReplacedLog(branch);
        }
        if (deadline(foreign).isAfter(log.now())) {
            throw new Refusal("may still be running in another application. Wait until " + deadline(foreign));
        }
        if (foreign.stream().map(Prepared::deadline).distinct().count() > 1) {
            throw new Refusal("has branches of several runs or applications, and one decision may not fit all. End"
                    + " them one by one. " + Runbook.ENDING_BY_SQL.see());
        }
        Map<Prepared, Boolean> plan = new LinkedHashMap<>();
        for (Prepared branch : foreign) {
            requireNotStoredOtherwise(branch, commit);
            plan.put(branch, commit);
        }
        String decision = "no transaction: '" + gid + "' of a lost log is " + (commit ? "committed" : "aborted");
        String standing =
                log.abort(entryName("lost"), decision + " by " + signature).reason();
        if (!standing.startsWith(decision)) {
            throw new Refusal("was decided otherwise by an operator. A decision cannot be changed. See: "
                    + TxnCommands.show(entryName("lost")));
        }
        return plan;
    }

    /** Fails if a participant has prepared one of the branches for the application's log of TCC. */
    void refuseIfOf(LogAccess tcc, List<Prepared> branches) throws Refusal {
        String identity = tcc.identity();
        if (!identity.equals(log.identity())
                && branches.stream()
                        .flatMap(branch -> CoordinatorId.parse(branch.coordinator()).stream())
                        .anyMatch(coordinator ->
                                !coordinator.mark().isEmpty() && identity.startsWith(coordinator.mark()))) {
            throw new Refusal("belongs to the log of TCC, which is not lost. Name that log in coordkit.two-phase.log,"
                    + " and run: " + TxnCommands.end(gid));
        }
    }

    /** A log that was first used after a branch's deadline knows nothing about that branch. */
    private void requireOfReplacedLog(Prepared branch) throws Refusal {
        if (!handle(branch).hasOurName()) {
            throw new Refusal("belongs to the log '" + branch.otherLog()
                    + "', but coordkit.two-phase.home has another name. Use the settings of that log's application");
        }
        if (!handle(branch).isOfAnotherLog()
                && log.find(TxnEntry.IDENTITY)
                        .filter(first -> !first.status().decided().isAfter(branch.deadline()))
                        .isPresent()) {
            throw new Refusal("may belong to this log. Name the database and the schema of its branch in"
                    + " coordkit.two-phase.databases, and make sure that this database answers. If its table"
                    + " coordkit_xa_resource is lost too, use SQL. " + Runbook.ENDING_BY_SQL.see());
        }
    }

    private static void requireNotStoredOtherwise(Prepared branch, boolean commit) throws Refusal {
        if (handle(branch).storedOutcome().orElse(commit) != commit) {
            throw new Refusal(
                    "has a branch in database '" + branch.database() + "' whose participant has stored that it "
                            + (commit ? "rolls back" : "commits") + ". That cannot be changed. Start the participant");
        }
    }

    private static Handle handle(Prepared branch) {
        return Objects.requireNonNull(branch.handle());
    }

    private static Instant deadline(List<Prepared> branches) {
        return branches.stream().map(Prepared::deadline).max(Instant::compareTo).orElseThrow();
    }

    private String entryName(String kind) {
        String start = "coordkit:" + kind + ":";
        return start.length() + gid.length() <= MAX_GID
                ? start + gid
                : (start + Payload.of(gid.getBytes(US_ASCII)).sha256()).substring(0, MAX_GID);
    }
}
