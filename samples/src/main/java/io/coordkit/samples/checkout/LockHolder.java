package io.coordkit.samples.checkout;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.samples.config.Program;
import io.coordkit.samples.service.ServiceOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A program that holds one lock until its standard input ends. It prints the token of the lock. For each line of input,
 * it prints whether it still holds the lock. {@link PausedHolder} starts it and pauses it.
 */
@Command(name = "lock-holder", description = "Holds one lock until standard input ends.")
final class LockHolder implements Callable<Integer> {
    /** The answer to a line of input while the lock is held. */
    static final String HELD = "held";

    /** The answer to a line of input after the lock was lost. */
    static final String LOST = "lost";

    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration WAIT = Duration.ofSeconds(30);

    @Mixin
    private ServiceOptions service = new ServiceOptions();

    @Option(names = "--name", paramLabel = "NAME", required = true, description = "The name of the lock.")
    private String name = "";

    /** Runs the program. */
    public static void main(String[] args) {
        System.exit(Program.run(new LockHolder(), args));
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        PrintStream out = System.out;
        System.setOut(System.err); // otherwise lines of the log could be taken for answers
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(service.lockSettings(TTL)));
                Hold hold = kit.locks().mutex(name).acquire(WAIT)) {
            out.println(hold.token());
            for (int read = System.in.read(); read >= 0; read = System.in.read()) {
                if (read == '\n') {
                    out.println(hold.isHeld() ? HELD : LOST);
                }
            }
        }
        return 0;
    }
}
