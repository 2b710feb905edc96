package io.coordkit.ctl;

import io.coordkit.console.internal.lock.LockKind;
import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.internal.logging.SecretMasking;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that choose one lock, as a mixin. */
final class LockNameOptions {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    String name = "";

    @Option(
            names = "--kind",
            paramLabel = "mutex|write|read",
            description = "Needed only if a mutex and a read-write lock of this name are both held.")
    @Nullable
    LockKind kind;

    /** Returns the locks of the application. */
    static LockSection section(CommandContext call) {
        return call.closeLater(LockSection.of(call.application().require("locks")));
    }

    /** Returns the key of the lock. Without {@code --kind}, it is that of the kind that is held. */
    String key(LockSection locks) throws InterruptedException {
        if (kind != null) {
            return kind.key(name);
        }
        List<LockKind> held = new ArrayList<>();
        for (LockKind each : LockKind.values()) {
            if (locks.show(each.key(name)).isPresent()) {
                held.add(each);
            }
        }
        if (held.size() > 1) {
            throw new IllegalArgumentException("Several locks with the name '" + SecretMasking.hide(name)
                    + "' are held. Add "
                    + held.stream().map(each -> "--kind " + each.label()).collect(Collectors.joining(" or ")));
        }
        return (held.isEmpty() ? LockKind.MUTEX : held.get(0)).key(name);
    }
}
