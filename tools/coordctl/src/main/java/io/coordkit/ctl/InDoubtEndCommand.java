package io.coordkit.ctl;

import io.coordkit.CoordException;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.internal.XaAccess.Prepared;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the prepared branches of one transaction. If a database fails, it ends those of the others. */
@Command(
        name = "end",
        description = {
            "Commit or roll back the prepared branches of a transaction, as the log has decided.",
            "For an undecided transaction, this command fails before the deadline, and aborts the"
                    + " transaction after it. You choose the outcome only if the log is lost, with --log-lost."
        })
final class InDoubtEndCommand implements Subcommand {
    @Parameters(paramLabel = "GID", description = "The transaction ID. Put -- before an ID that begins with -.")
    private String gid = "";

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            required = true,
            description = "The reason, at most 300 characters. It is stored with your name.")
    private String reason = "";

    @Option(names = "--commit", description = "With --log-lost: commit the branches.")
    private boolean commit;

    @Option(names = "--abort", description = "With --log-lost: roll the branches back.")
    private boolean abort;

    @Option(
            names = "--log-lost",
            description = "End the branches of a lost log. --commit or --abort is your decision, and it is final."
                    + " Compare the data first: if one database has committed, commit.")
    private boolean logLost;

    @Option(
            names = "--participant",
            paramLabel = "BRANCH=NAME",
            description = "The participant that has this branch, by its name at the coordinator. Needed only if"
                    + " in-doubt asks for it.")
    private Map<String, String> participants = new HashMap<>();

    @Override
    public int run(CommandContext call) {
        if (logLost ? commit == abort : commit || abort) {
            throw new IllegalArgumentException(
                    logLost
                            ? "With --log-lost, give either --commit or --abort"
                            : "The log decides, so leave out --commit and --abort. They are only for --log-lost");
        }
        TxnNames.gid(gid);
        participants.values().forEach(TxnNames::participant);
        String signature = LogText.line(SecretMasking.hide(call.operator() + ": " + TxnAdmin.requireReason(reason)));
        TxnOperatorView operatorView = InDoubtCommand.operatorView(call);
        XaAccess.Listing listing =
                Objects.requireNonNull(operatorView.databases()).prepared();
        List<CoordException> failures = new ArrayList<>(listing.failures().values());
        List<Prepared> branches = listing.branches().stream()
                .filter(branch -> branch.gid().equals(gid))
                .toList();
        ActionResult result;
        try {
            result = branches.isEmpty()
                    ? result(Kind.NOT_FOUND, "has no prepared branch in the databases that have answered")
                    : end(decide(call, operatorView, branches, signature), signature, failures, operatorView);
        } catch (PreparedDecisions.Refusal refusal) {
            result = result(Kind.REFUSED, String.valueOf(refusal.getMessage()));
        }
        int code = call.printer().result(gid, result);
        failures.forEach(failure -> call.message(String.valueOf(failure.getMessage())));
        return failures.isEmpty() ? code : ExitCode.of(failures.get(0));
    }

    private Map<Prepared, Boolean> decide(
            CommandContext call, TxnOperatorView operatorView, List<Prepared> branches, String signature)
            throws PreparedDecisions.Refusal {
        PreparedDecisions decisions = new PreparedDecisions(operatorView.log(), gid, signature);
        if (!logLost) {
            return decisions.byLog(branches, participants);
        }
        // A coordinator of TCC can call a participant of two-phase commit too.
        if (call.application().has("tcc")) {
            decisions.refuseIfOf(TxnStores.operatorView(call, "tcc").log(), branches);
        }
        return decisions.byOperator(branches, commit);
    }

    private ActionResult end(
            Map<Prepared, Boolean> plan,
            String signature,
            List<CoordException> failures,
            TxnOperatorView operatorView) {
        List<String> lines = new ArrayList<>();
        plan.forEach((branch, commits) -> {
            String subject = "branch " + branch.branch() + " in database '" + branch.database() + "' ";
            try {
                boolean ended = Objects.requireNonNull(branch.handle()).end(commits);
                String line = subject + (!ended ? "had ended already" : commits ? "is committed" : "is rolled back");
                LoggerFactory.getLogger(InDoubtEndCommand.class).warn("Transaction {}: {}, {}", gid, line, signature);
                lines.add(line);
            } catch (CoordException e) {
                failures.add(e);
            }
        });
        String ended = String.join("; ", lines);
        if (!failures.isEmpty()) {
            return result(
                    Kind.REFUSED,
                    "may still have prepared branches, because a database has failed. Run this command again"
                            + (lines.isEmpty() ? "" : ". So far: " + ended));
        }
        boolean isStuck = !logLost
                && operatorView.log().find(gid).filter(TxnEntry::needsOperator).isPresent();
        return result(
                Kind.DONE,
                "is decided: " + ended + ". Branches in databases outside coordkit.two-phase.databases stay prepared"
                        + (logLost ? "" : ", and the log lists the transaction as unfinished until a coordinator runs")
                        + (isStuck
                                ? ". It still needs attention. " + Runbook.TRANSACTION.see() + ", or run: "
                                        + TxnCommands.show(gid)
                                : ""));
    }

    private ActionResult result(Kind kind, String text) {
        return new ActionResult(kind, "Transaction '" + SecretMasking.hide(gid) + "' " + text);
    }
}
