package io.coordkit.ctl;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.txn.TransactionSection;
import io.coordkit.txn.internal.TxnNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Hands transactions that need attention back to the coordinators. */
@Command(
        name = "retry",
        description = {
            "Have a coordinator resend the decision to the participants of these transactions.",
            "Repair the participant first. A running coordinator begins within a few seconds. If none is running, the"
                    + " next one that starts does so."
        })
final class TxnRetryCommand implements Subcommand {
    @Parameters(paramLabel = "GID", description = "The transaction IDs. Put -- before an ID that begins with -.")
    private final List<String> gids = new ArrayList<>();

    @Option(
            names = "--participant",
            paramLabel = "P",
            description = "Retry all transactions that wait for this participant.")
    private @Nullable String participant;

    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason. It is logged with your name.")
    private String reason = BulkAction.NO_REASON;

    @Mixin
    private final TxnStores stores = new TxnStores();

    @Override
    public int run(CommandContext call) {
        if (gids.isEmpty() == (participant == null)) {
            throw new IllegalArgumentException("Give either gids or --participant");
        }
        TransactionSection section = stores.transactions(call);
        if (participant == null) {
            List<ActionRequest> orders = gids.stream()
                    .distinct()
                    .map(gid -> call.order(TransactionSection.RETRY, gid, reason))
                    .toList();
            return retry(call, section, orders);
        }
        int count = waiting(section, participant, List::size).sum();
        call.message("Transactions that need attention and wait for participant '" + participant + "': " + count);
        if (count == 0) {
            return ExitCode.DONE;
        }
        return worst(waiting(
                section,
                participant,
                rows -> retry(
                        call,
                        section,
                        rows.stream()
                                .map(row -> new ActionRequest(
                                        TransactionSection.RETRY, row.key(), row.seen(), call.operator(), reason))
                                .toList())));
    }

    /** Passes each page to the task, and returns its results. */
    private static IntStream waiting(
            TransactionSection section, String participant, ToIntFunction<List<SectionRow>> task) {
        Map<String, String> filters = Map.of("state", "attention", "participant", TxnNames.participant(participant));
        IntStream.Builder results = IntStream.builder();
        String after = "";
        do {
            SectionPage page = section.list(new SectionQuery(filters, after, SectionQuery.MAX_ROWS));
            results.add(task.applyAsInt(page.rows()));
            after = page.next();
        } while (!after.isEmpty());
        return results.build();
    }

    private static int retry(CommandContext call, TransactionSection section, List<ActionRequest> orders) {
        List<ActionResult> results = section.retry(orders);
        return worst(IntStream.range(0, orders.size())
                .map(i -> call.printer().result(orders.get(i).key(), results.get(i))));
    }

    private static int worst(IntStream codes) {
        return codes.max().orElse(ExitCode.DONE);
    }
}
