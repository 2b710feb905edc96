package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.ctl.job.LockedJob;
import io.coordkit.ctl.job.ProgramPath;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.WrappedUrls;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.internal.engine.LockOpener;
import io.coordkit.observe.CoordObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Acquires a lock, runs a command, and releases the lock when all processes of the command have ended. */
@Command(
        name = "run",
        customSynopsis = "coordctl lock run [OPTIONS] NAME -- COMMAND...",
        description = "Run a command under a lock, and terminate it if the lock is lost.",
        footer = {
            "",
            "The command gets the fencing token in the variable COORDKIT_LOCK_TOKEN.",
            "It gets stdin, stdout and stderr, but no other file descriptors.",
            "The exit code is that of the command. It is 4 if the lock is busy, and 1 if",
            "the lock is lost. For a job that cron starts on several machines:",
            "  coordctl lock run invoices --at-least 20s --skip-if-busy -- ./invoices.sh"
        })
final class LockRunCommand implements Subcommand {
    /** The exit code of shells for a command that cannot be started. */
    private static final int NO_SUCH_COMMAND = 127;

    private static final Duration RELEASE_WAIT = Duration.ofSeconds(10);

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The program and its arguments.")
    private @Nullable List<String> command;

    @Option(names = "--wait", paramLabel = "D", description = "Wait this long for the lock, such as 30s. Default: 0.")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--at-least",
            paramLabel = "D",
            description = "Hold the lock for at least this long, even if the command exits earlier, so that a"
                    + " machine whose clock is behind does not run the job again.")
    private Duration atLeast = Duration.ZERO;

    @Option(
            names = "--grace",
            paramLabel = "D",
            description = "The grace period between SIGTERM and SIGKILL. Default: 10s.")
    private Duration grace = Duration.ofSeconds(10);

    @Option(names = "--skip-if-busy", description = "If the lock is busy, print nothing and exit with 0.")
    private boolean skipIfBusy;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public int run(CommandContext call) throws InterruptedException {
        List<String> words = commandAfterDashes();
        Settings settings = call.application().require("locks");
        String uri = LockSetting.URI.get(settings);
        if (WrappedUrls.plain(uri).matches("(?is)(memory|jdbc:h2:mem):.*")) {
            throw new ConfigurationException(
                    "The lock store is in memory, so it excludes no other process. Check --profile, or name a server");
        }
        if (!ProgramPath.mayRun(words.get(0))) { // before the lock, so that another machine can still run the job
            call.message("'" + words.get(0) + "' was not found, or is not executable. The lock was not requested");
            return NO_SUCH_COMMAND;
        }
        Duration ttl = LockSetting.TTL.get(settings);
        PartContext context =
                new PartSettings(ServiceDescription.of(call.application().values(""))).context();
        StopSignal stop = call.closeLater(StopSignal.watch());
        LockClient locks =
                call.closeLater(LockOpener.open(uri, settings, context.orNamed("locks"), CoordObserver.NONE));
        Mutex mutex = atLeast.isZero()
                ? locks.mutex(name)
                : locks.mutex(name).withLease(atLeast, atLeast.compareTo(ttl) > 0 ? atLeast : ttl);
        Optional<Hold> acquired = acquire(mutex, stop);
        if (stop.received().isDone()) {
            if (acquired.isPresent()) {
                if (!atLeast.isZero()) {
                    acquired.get().extend(Duration.ZERO, ttl); // the job has not run, so another machine may run it
                }
                release(acquired.get(), call);
            }
            return ExitCode.FAILED;
        }
        if (acquired.isEmpty()) {
            if (!skipIfBusy) {
                call.message(
                        "Lock '" + LogText.excerpt(SecretMasking.hide(name)) + "' is busy, so the command was not run");
            }
            return skipIfBusy ? ExitCode.DONE : ExitCode.BUSY;
        }
        Hold hold = acquired.get();
        if (!atLeast.isZero()) {
            Thread extender = Threads.ofOpener().start("coordctl-lease", () -> extend(hold, ttl));
            call.<AutoCloseable>closeLater(extender::interrupt);
        }
        try {
            return new LockedJob(hold, ttl, grace, call::message)
                    .run(words, stop.received()::isDone)
                    .orElse(ExitCode.FAILED);
        } catch (IOException e) {
            call.message(String.valueOf(e.getMessage()));
            return NO_SUCH_COMMAND;
        } finally {
            release(hold, call);
        }
    }

    /** Without the dashes, coordctl would take options of the command for its own. */
    private List<String> commandAfterDashes() {
        List<String> words = Objects.requireNonNull(command);
        List<String> all = Objects.requireNonNull(spec)
                .root()
                .commandLine()
                .getParseResult()
                .originalArgs();
        if (!all.contains("--") || all.size() - all.indexOf("--") <= words.size()) {
            throw new IllegalArgumentException("Put -- before the command: coordctl lock run NAME -- COMMAND...");
        }
        return words;
    }

    private Optional<Hold> acquire(Mutex mutex, StopSignal stop) throws InterruptedException {
        if (wait.isZero()) {
            return mutex.tryAcquire();
        }
        CompletableFuture<Hold> request = mutex.acquireAsync(wait);
        var _ = stop.received().thenRun(() -> request.cancel(false));
        try {
            return Optional.of(request.get());
        } catch (CancellationException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LockTimeoutException) {
                return Optional.empty();
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    /** Only a lease has a minimum time, and the client does not renew leases. */
    private static void extend(Hold hold, Duration ttl) {
        try {
            while (hold.isHeld()) {
                TimeUnit.NANOSECONDS.sleep(ttl.toNanos() / 6);
                try {
                    hold.extend(ttl);
                } catch (LockUnreachableException e) {
                    LoggerFactory.getLogger(LockRunCommand.class).info("{}", e.getMessage());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (LockLostException | IllegalStateException e) {
            // The job notices a loss by itself, and a closed hold needs no extension.
        }
    }

    private static void release(Hold hold, CommandContext call) throws InterruptedException {
        try {
            hold.closeAndWait(RELEASE_WAIT);
        } catch (LockUnreachableException e) {
            call.message(e.getMessage() + ". The lock expires by itself");
        }
    }
}
