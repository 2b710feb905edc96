package io.coordkit.txn.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The row that a participant has for a branch which has not acknowledged its decision.
 *
 * <p>The participant asks the log, and runs its confirm or cancel, also after the transaction was ended by force. If an
 * operator has done that work manually, it would happen twice. So an end by force first stops the branch.
 */
public record OpenBranch(BranchDetails row, BranchAdmin admin) {
    private static final Logger log = LoggerFactory.getLogger(OpenBranch.class);

    /** Implemented by each {@link BranchAdmin} of Coordkit. */
    public interface Stoppable {
        /**
         * Stops a branch, also if its confirm or cancel has not arrived yet. Returns false if the branch has ended.
         *
         * @param commit the durable decision of its transaction
         */
        boolean stopDecided(String id, boolean commit, String reason);
    }

    /** Returns the ID by which operators name a branch at its participant, such as {@code order-17/1}. */
    public static String id(String gid, String branch) {
        return gid + "/" + branch.replace("%", "%25").replace("/", "%2F");
    }

    /**
     * Empty if no admin has the row, or its database does not answer. A participant may be lost with its database. Another
     * service may use the same gid, so a row of another log or participant does not count.
     *
     * @param logIdentity see {@link LogAccess#identity}
     */
    public static Optional<OpenBranch> find(
            Supplier<List<BranchAdmin>> admins, String gid, String branch, String participant, String logIdentity) {
        BranchIdentity wanted =
                new BranchIdentity("", CoordinatorId.markOf(logIdentity), gid, branch, participant, "", "");
        try {
            return admins.get().stream()
                    .flatMap(admin -> admin.show(id(gid, branch)).map(row -> new OpenBranch(row, admin)).stream())
                    // Only Coordkit creates these details.
                    .filter(open -> !((BranchIdentity.Source) open.row)
                            .identity()
                            .compare(wanted)
                            .isForeign())
                    .min(Comparator.comparing(OpenBranch::hasEnded));
        } catch (CoordException e) {
            log.warn("Branch {} could not be read at its participant: {}", id(gid, branch), e.getMessage());
            return Optional.empty();
        }
    }

    /** Whether the participant has confirmed or cancelled the branch meanwhile, or an operator has resolved it. */
    public boolean hasEnded() {
        return hasEndedHere() && row.call().isEmpty();
    }

    /** Whether the branch has ended at its participant, which still calls a child in a call chain. */
    public boolean awaitsChildren() {
        return hasEndedHere() && row.call().isPresent();
    }

    private boolean hasEndedHere() {
        return row.state().equals("confirmed") || row.state().equals("cancelled");
    }

    public boolean isOutside() {
        return admin.isOutside();
    }

    public String showCommand() {
        return TxnCommands.branch(isOutside(), "show", row.id());
    }

    /**
     * Stops those of the branches that have not ended.
     *
     * @return the sentences to append to a message for the operator; empty if all have ended
     * @throws CoordException if the database of one fails. The transaction must then not be ended
     */
    public static String stopAll(List<OpenBranch> branches, boolean commit, String reason) {
        List<OpenBranch> stopped = new ArrayList<>();
        StringBuilder warnings = new StringBuilder();
        for (OpenBranch each : branches) {
            try {
                if (!each.hasEnded() && ((Stoppable) each.admin).stopDecided(each.row.id(), commit, reason)) {
                    stopped.add(each);
                }
            } catch (ConfigurationException oldTable) { // it cannot be resolved either, so force is the only way out
                warnings.append(". Branch " + each.row.id() + " cannot be stopped, and its participant would repeat any"
                        + " work by hand. " + oldTable.getMessage());
            }
        }
        String names = stopped.stream()
                .map(branch -> branch.row.id() + " (" + branch.row.participant() + ")")
                .collect(Collectors.joining(", "));
        return stopped.isEmpty()
                ? warnings.toString()
                : warnings + ". These branches are stopped, so that work by hand does not happen twice: " + names
                        + ". Check and settle each one. Begin with: "
                        + stopped.get(0).showCommand();
    }
}
