package io.coordkit.ctl;

import io.coordkit.console.internal.lock.LockKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the held locks. */
@Command(name = "ls", description = "List the held locks, in the store's order.")
final class LockListCommand implements Subcommand {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only locks whose names begin with this text.")
    String prefix = "";

    @Option(names = "--kind", paramLabel = "mutex|write|read", description = "Only locks of this kind.")
    @Nullable
    LockKind kind;

    @Mixin
    final RowLimit limit = new RowLimit();

    @Override
    public int run(CommandContext call) throws InterruptedException {
        Map<String, String> filters = Map.of("prefix", prefix, "kind", kind == null ? "" : kind.label());
        return call.printer().list(LockNameOptions.section(call), filters, limit);
    }
}
