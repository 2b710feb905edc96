package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.txn.PreparedSection;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.internal.TxnOperatorView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** Lists the prepared branches. If a database fails, it lists those of the others, and ends with that failure's code. */
@Command(
        name = "in-doubt",
        description = {
            "List the prepared (in-doubt) branches of two-phase commit, with the logged decision and" + " what to do.",
            "A prepared branch holds its row locks. Only 'in-doubt end' commits or rolls it back."
        },
        subcommands = InDoubtEndCommand.class)
final class InDoubtCommand implements Subcommand {
    /** Opens the log and the databases of two-phase commit. */
    static TxnOperatorView operatorView(CommandContext call) {
        if (!call.application().has(TxnStores.TWO_PHASE)) {
            throw new ConfigurationException(
                    "in-doubt needs the settings coordkit.two-phase.log and"
                            + " coordkit.two-phase.databases. If the application uses two-phase commit, name its file with --config");
        }
        TxnOperatorView operatorView = TxnStores.operatorView(call, TxnStores.TWO_PHASE);
        try {
            operatorView.log().identity();
        } catch (ConfigurationException e) {
            throw new ConfigurationException(
                    e.getMessage() + ". If the log is lost, create an empty one: start the application, or run the SQL"
                            + " of coordctl schema",
                    e);
        }
        return operatorView;
    }

    @Override
    public int run(CommandContext call) {
        PreparedSection section = new PreparedSection(List.of(operatorView(call)));
        List<CoordException> failures = new ArrayList<>();
        List<ItemDetail> branches = section.branches(failure -> failures.add(failure.getValue()));
        call.printer()
                .table(
                        section.columns(),
                        branches.stream().map(InDoubtCommand::values).toList());
        failures.forEach(failure -> call.message(String.valueOf(failure.getMessage())));
        if (branches.isEmpty() && failures.isEmpty() && !call.printer().isJson()) {
            call.message(section.title() + ": none found");
        }
        if (!call.printer().isJson()
                && branches.stream()
                        .anyMatch(branch -> !branch.row().attention().isEmpty())) {
            call.message(Runbook.PREPARED_BRANCH.see());
        }
        return failures.isEmpty() ? ExitCode.DONE : ExitCode.of(failures.get(0));
    }

    private static Map<String, Object> values(ItemDetail branch) {
        Map<String, Object> values = new LinkedHashMap<>(branch.row().cells());
        values.putAll(branch.facts());
        if (!branch.row().attention().isEmpty()) {
            values.put(RowPrinter.ATTENTION, branch.row().attention());
        }
        return values;
    }
}
