package io.coordkit.ctl;

import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows one lock. */
@Command(name = "show", description = "Show the holder of a lock. The exit code is 3 if the lock is free.")
final class LockShowCommand implements Subcommand {
    @Mixin
    final LockNameOptions lock = new LockNameOptions();

    @Override
    public int run(CommandContext call) throws InterruptedException {
        LockSection locks = LockNameOptions.section(call);
        String asKind = lock.kind == null ? "" : " with the kind " + lock.kind.label();
        return call.printer()
                .show(
                        locks,
                        lock.key(locks),
                        "Lock '" + LogText.excerpt(SecretMasking.hide(lock.name)) + "' is not held" + asKind);
    }
}
