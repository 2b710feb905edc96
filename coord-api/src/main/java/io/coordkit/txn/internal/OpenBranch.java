package io.coordkit.txn.internal;

import io.coordkit.CoordException;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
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
 * <p>Ending a transaction by force does not end such a row. The participant asks the log, and runs its confirm or cancel.
 * If an operator has done that work by hand, it then happens twice. So the operator must settle the branch instead.
 */
public record OpenBranch(BranchDetails row, boolean isOutside) {
    private static final Logger log = LoggerFactory.getLogger(OpenBranch.class);

    /** Returns the id by which operators name a branch at its participant, such as {@code order-17/1}. */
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
                    .flatMap(admin ->
                            admin.show(id(gid, branch)).map(row -> new OpenBranch(row, admin.isOutside())).stream())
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

    /** Whether the participant has confirmed or cancelled the branch meanwhile, or an operator has settled it. */
    public boolean hasEnded() {
        return row.state().equals("confirmed") || row.state().equals("cancelled");
    }

    public String showCommand() {
        return TxnCommands.branch(isOutside, "show", row.id());
    }

    /** Returns why a transaction with these branches is not ended by force. The text follows the transaction's name. */
    public static String refusal(List<OpenBranch> open, boolean commit) {
        String names = open.stream()
                .map(branch -> branch.row.id() + " (" + branch.row.participant() + ")")
                .collect(Collectors.joining(", "));
        return "was not ended, because these branches can still " + (commit ? "confirm" : "cancel") + " themselves: "
                + names + ". Work by hand would then happen twice. Stop and settle each branch, and then retry the"
                + " transaction. Begin with: " + open.get(0).showCommand();
    }
}
